package io.kadmos.cli.migration;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.DoubleConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.UnexpectedEndOfInputException;
import tools.jackson.core.json.JsonFactory;

import io.kadmos.cli.common.ObservedStream;
import io.kadmos.dht.text.Counts;
import io.kadmos.format.Json;

/**
 * Reads the output of etcdctl or of Consul, or batch lines, one key at a time. The parser detects UTF-8 and UTF-16.
 *
 * @param requiresValues whether to refuse a range whose values are all empty, the only sign of {@code --keys-only}
 * @param format the value of {@code --format}; null if the fields decide
 */
record ImportFile(Path path, boolean requiresValues, @Nullable String format) {

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .streamReadConstraints(StreamReadConstraints.builder().maxStringLength(6 << 20).build()).build();
    private static final List<String> ETCD_FIELDS = List.of("header", "kvs", "count", "more");

    /** A fault in one key of the file. Unlike a failed request, it is reported with its line. */
    static final class Defect extends RuntimeException {

        private static final long serialVersionUID = 1;

        Defect(String message) {
            super(message);
        }
    }

    /**
     * Passes on each key, and the share of the file that has been read.
     *
     * @return the number of keys that etcd has counted, and that a filter has removed since
     * @throws IOException for any defect
     */
    long read(BiConsumer<ImportSource, Json> keys, DoubleConsumer progress) throws IOException {
        boolean hasRanges = startsWithRange() && (format == null || format.equals("etcd"));
        double size = Files.size(path);
        AtomicLong position = new AtomicLong();
        try (InputStream in = new ObservedStream(Files.newInputStream(path),
                (_, _, length) -> progress.accept(position.addAndGet(length) / size));
                JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), in)) {
            long removed = 0;
            LongSummaryStatistics etcdValues = new LongSummaryStatistics();
            while (parser.nextToken() != null) {
                if (hasRanges) {
                    removed += readRange(parser, keys);
                } else if (parser.isExpectedStartArrayToken()) {
                    var _ = readArray(parser, key -> ImportSource.of(key, true, format), keys);
                } else {
                    readKey(parser, key -> ImportSource.of(key, false, format), keys, etcdValues);
                }
            }
            requireValues(parser, etcdValues);
            return removed;
        } catch (UnexpectedEndOfInputException e) {
            throw new IOException("the file is truncated", e);
        } catch (JacksonException e) {
            throw new IOException((e.getLocation() == null ? "" : "line " + e.getLocation().getLineNr() + ": ")
                    + e.getOriginalMessage(), e);
        }
    }

    private boolean startsWithRange() throws IOException {
        try (InputStream in = Files.newInputStream(path);
                JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), in)) {
            if (parser.nextToken() == JsonToken.START_ARRAY) {
                return false;
            }
            String field = parser.isExpectedStartObjectToken() ? parser.nextName() : null;
            if (field == null || field.equals("kadmos")) {
                throw new IOException(ImportSource.FORMATS);
            }
            return ETCD_FIELDS.contains(field);
        } catch (JacksonException e) {
            throw new IOException(ImportSource.FORMATS, e);
        }
    }

    private long readRange(JsonParser parser, BiConsumer<ImportSource, Json> keys) throws IOException {
        require(parser, parser.isExpectedStartObjectToken(), "a range must be a JSON object");
        long present = 0;
        long count = 0;
        boolean hasMore = false;
        for (String field = parser.nextName(); field != null; field = parser.nextName()) {
            parser.nextToken();
            switch (field) {
                case "kvs" -> present += readArray(parser, _ -> ImportSource.ETCD_RANGE, keys);
                case "count" -> count = parser.getValueAsLong();
                case "more" -> hasMore = parser.getValueAsBoolean();
                case "header" -> parser.skipChildren();
                default -> require(parser, false, "a range of etcd must not have the field \"" + field + "\"");
            }
        }
        require(parser, !hasMore,
                "the range is truncated to " + present + " of " + Counts.of(count, "key")
                        + "; export it without --limit");
        require(parser, present > 0 || count == 0,
                "the range has none of its " + Counts.of(count, "key")
                        + "; check your filter, and export it without --count-only");
        return Math.max(0, count - present);
    }

    /** Returns the number of etcd's keys. */
    private long readArray(JsonParser parser, Function<Json, ImportSource> sources, BiConsumer<ImportSource, Json> keys)
            throws IOException {
        require(parser, parser.isExpectedStartArrayToken(), "the keys must be a JSON array");
        LongSummaryStatistics etcdValues = new LongSummaryStatistics();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            readKey(parser, sources, keys, etcdValues);
        }
        requireValues(parser, etcdValues);
        return etcdValues.getCount();
    }

    private void requireValues(JsonParser parser, LongSummaryStatistics sizes) throws IOException {
        require(parser, !requiresValues || sizes.getCount() == 0 || sizes.getSum() > 0, "with --overwrite, a range must"
                + " have a value that is not empty; export it without --keys-only, or import it without --overwrite");
    }

    private static void readKey(JsonParser parser, Function<Json, ImportSource> sources,
            BiConsumer<ImportSource, Json> keys, LongSummaryStatistics etcdValues) throws IOException {
        require(parser, parser.isExpectedStartObjectToken(), "each key must be a JSON object; " + ImportSource.FORMATS);
        try {
            Json key = Json.read(parser);
            ImportSource source = sources.apply(key);
            source.requireKnownFields(key);
            if (source.isEtcd()) {
                etcdValues.accept(key.text("value").length());
            }
            keys.accept(source, key);
        } catch (Defect failure) {
            throw new IOException(position(parser) + failure.getMessage(), failure);
        }
    }

    private static void require(JsonParser parser, boolean holds, String requirement) throws IOException {
        if (!holds) {
            throw new IOException(position(parser) + requirement);
        }
    }

    private static String position(JsonParser parser) {
        return "line " + parser.currentLocation().getLineNr() + ": ";
    }
}
