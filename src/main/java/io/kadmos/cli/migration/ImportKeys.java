package io.kadmos.cli.migration;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.NotEmpty;
import io.kadmos.client.internal.ClientFailure;
import io.kadmos.dht.text.Counts;
import io.kadmos.format.Durations;
import io.kadmos.format.Json;

/** The options of {@code kadmos import} that select and convert the keys of a file. */
final class ImportKeys {

    /** Excludes paths such as /app/Key and app/host, which have only its characters, but encode no usual key. */
    private static final Pattern BASE64 = Pattern
            .compile("(?!(/[a-z][A-Za-z0-9/]*|[a-z]{2,}/[a-z0-9/]*)$)[A-Za-z0-9+/]+={0,2}");

    @Option(names = "--format", paramLabel = "FORMAT",
            description = "etcd, consul or batch. Default: the format that the fields of the file show.")
    @Nullable String format;

    @Option(names = "--prefix", paramLabel = "PREFIX", converter = NotEmpty.class,
            description = "Import only the keys that have this prefix in the file.")
    @Nullable String prefix;

    @Option(names = "--strip-prefix", paramLabel = "PREFIX", converter = NotEmpty.class,
            description = "Remove this prefix from each key, such as the leading / of etcd's keys.")
    String strippedPrefix = "";

    @Option(names = "--lease-ttl", paramLabel = "DURATION", description = "The TTL for etcd's keys that have a lease.")
    @Nullable String leaseTtl;

    @Option(names = "--drop-flags", description = "Store Consul's keys without their flags.")
    boolean dropsFlags;

    private final Set<String> warnings = new LinkedHashSet<>();
    /** Whether a filter has already decoded etcd's keys. One key does not show that, because text can be Base64. */
    private boolean areKeysDecoded;
    private boolean hasKey;
    private boolean hasValue;

    void checkOptions() {
        if (format != null && !Set.of("etcd", "consul", "batch").contains(format)) {
            throw Failure.usage("--format must be etcd, consul or batch, not \"" + format + "\"");
        }
        if (leaseTtl != null && Durations.parse(leaseTtl).filter(Duration::isPositive).isEmpty()) {
            throw Failure.usage("--lease-ttl must be a duration such as 30s or 5m, not \"" + leaseTtl + "\"");
        }
        if ("".equals(prefix)) { // as from a variable that is not set
            throw Failure.usage("--prefix must not be empty; omit it to import all keys");
        }
    }

    /**
     * Must precede {@link #read}. Returns what is probably a mistake.
     *
     * @throws IOException for any defect
     */
    Set<String> verify(ImportFile file, DoubleConsumer progress) throws IOException {
        long removed = file.read(this::inspect, share -> progress.accept(share / 2));
        if (removed > 0) {
            warnings.add("the file lacks " + Counts.of(removed, "key")
                    + " that etcd has exported, as it does after a filter");
        }
        read(file, entry -> {
            hasKey = true;
            if (entry.refusal() == null && entry.key().startsWith("/")) {
                warnings.add("keys begin with a slash, so no policy can apply to them, and their URLs begin with /kv//;"
                        + " unless your applications need that slash, import with --strip-prefix " + strippedPrefix
                        + "/");
            }
        }, share -> progress.accept((1 + share) / 2));
        if (!hasValue) {
            warnings.add("the file has no value to import; check its prefix, and that it is not from --keys-only");
        } else if (!hasKey) {
            warnings.add("no key of the file begins with --prefix " + prefix + "; a leading slash is part of a key");
        }
        return warnings;
    }

    private void inspect(ImportSource source, Json object) {
        hasValue |= Stream.of("value", "Value", "text").anyMatch(field -> !object.text(field).isEmpty());
        String key = object.text("key");
        boolean isBase64 = key.length() % 4 == 0 && BASE64.matcher(key).matches();
        if (source == ImportSource.ETCD_KEY && !isBase64) {
            areKeysDecoded = true;
            warnings.add("the keys of etcd are not Base64 in this file, so they are stored as they are written;"
                    + " the values must still be Base64, and are decoded");
        }
        if (Stream.of("namespace", "Namespace", "partition", "Partition").map(object::text)
                .anyMatch(name -> !name.isEmpty() && !name.equals("default"))) {
            warnings.add("Consul's namespaces and partitions are not stored, so equal keys in two of them collide");
        }
    }

    /** Passes on the selected keys under their new names. */
    void read(ImportFile file, Consumer<ImportEntry> entries, DoubleConsumer progress) throws IOException {
        var _ = file.read((source, object) -> {
            ImportEntry entry = convert(source, object);
            if (prefix == null || entry.key().startsWith(prefix)) {
                entries.accept(entry.withoutPrefix(strippedPrefix));
            }
        }, progress);
    }

    private ImportEntry convert(ImportSource source, Json object) {
        try {
            return switch (source) {
                case ETCD_RANGE -> ImportEntry.ofEtcd(object, false, leaseTtl);
                case ETCD_KEY -> ImportEntry.ofEtcd(object, areKeysDecoded, leaseTtl);
                case CONSUL_EXPORT -> ImportEntry.ofConsul(object, dropsFlags);
                case CONSUL_API -> ImportEntry.ofConsulApi(object, dropsFlags);
                case BATCH_LINE -> ImportEntry.ofLine(object);
            };
        } catch (ClientFailure failure) {
            throw new ImportFile.Defect(failure.getMessage());
        }
    }
}
