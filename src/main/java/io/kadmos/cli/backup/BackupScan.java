package io.kadmos.cli.backup;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.exc.UnexpectedEndOfInputException;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.text.Counts;
import io.kadmos.format.Json;
import io.kadmos.format.KeyNames;
import io.kadmos.problem.Problem;
import io.kadmos.service.backup.BackupFormat;
import io.kadmos.service.backup.BackupStructure;

/**
 * Reads a backup line by line, plain or compressed, and verifies its {@link BackupStructure} and the Base64 of every
 * value. Every defect is an {@link IOException}.
 */
public final class BackupScan {

    static final BackupFormat FORMAT = new BackupFormat(new KeyNames(Key.MAX_BYTES), Body.MAX_VALUE_BYTES);
    private static final int BUFFER_BYTES = 64 << 10;
    private static final String NOT_A_LINE = "a line must be a JSON object, and the file must be plain or gzip";

    private final JsonParser parser;
    /** The header, and the line that announces version 2 once it has been read. */
    private final List<Json> preamble = new ArrayList<>();
    private Json access = new Json();
    private @Nullable Json end;
    private long lines;
    private final BackupStructure structure = new BackupStructure();

    public BackupScan(InputStream backup) throws IOException {
        InputStream in = new BufferedInputStream(backup, BUFFER_BYTES);
        try {
            parser = Json.FACTORY.createParser(ObjectReadContext.empty(),
                    isCompressed(in) ? new GZIPInputStream(in, BUFFER_BYTES) : in);
        } catch (JacksonException e) {
            throw unreadable(e);
        }
    }

    /** Checks for the magic number of gzip, without consuming it. */
    private static boolean isCompressed(InputStream in) throws IOException {
        in.mark(2);
        boolean isCompressed = (in.read() | in.read() << Byte.SIZE) == GZIPInputStream.GZIP_MAGIC;
        in.reset();
        return isCompressed;
    }

    /** The next line; null after the last line of a complete backup. */
    @Nullable Json next() throws IOException {
        try {
            JsonToken token = parser.nextToken();
            if (token == null) {
                structure.accept(null);
                return null;
            }
            require(token == JsonToken.START_OBJECT, NOT_A_LINE);
            Json line = Json.read(parser);
            check(line);
            lines++;
            return line;
        } catch (Problem problem) {
            throw invalid(problem);
        } catch (JacksonException e) {
            throw unreadable(e);
        }
    }

    private void check(Json line) throws IOException {
        if (line.has("error") && !line.has("key")) {
            throw new IOException("the backup is incomplete, because the export failed: " + line.text("error"));
        }
        structure.accept(line);
        if (structure.hasEnded()) {
            end = line;
        } else if (line.has("chunk") || (line.has("key") && !structure.isInLargeValue())) {
            var _ = FORMAT.bytes(line, line.has("key") ? "value" : "chunk");
        } else if (line.has("kadmos") && preamble.size() < 2) {
            if (preamble.isEmpty() && line.has("access")) {
                access = line.object("access");
                line.put("access", new Json()); // the command restores it, so the parts must not have it
            }
            preamble.add(line);
        }
    }

    /** Adds the number of the current line to a problem. */
    IOException invalid(Problem problem) {
        return new IOException("line " + parser.currentLocation().getLineNr() + ": " + problem.getMessage(), problem);
    }

    /** Rejects the current line unless a requirement holds. */
    private void require(boolean holds, String requirement) throws IOException {
        if (!holds) {
            throw new IOException("line " + parser.currentLocation().getLineNr() + ": " + requirement);
        }
    }

    private IOException unreadable(JacksonException e) {
        if (e instanceof UnexpectedEndOfInputException || e.getCause() instanceof EOFException) {
            return new IOException(structure.truncated().getMessage(), e);
        }
        return e instanceof JacksonIOException && e.getCause() instanceof IOException cause
                ? cause
                : new IOException("line " + e.getLocation().getLineNr() + ": " + NOT_A_LINE, e);
    }

    /** Reads and verifies all remaining lines. */
    BackupScan readToEnd() throws IOException {
        Json line = next();
        while (line != null) {
            line = next();
        }
        return this;
    }

    /** Reads until this many lines have been read. */
    void skipTo(long line) throws IOException {
        while (lines < line) {
            require(next() != null, "the backup has become shorter");
        }
    }

    /** The number of lines so far, without blank ones. */
    public long lines() {
        return lines;
    }

    /** The lines with which a backup must begin if it continues at this position. */
    List<Json> preamble() {
        return List.copyOf(preamble);
    }

    /** The stored tokens and policies in the header. */
    public Json access() {
        return access;
    }

    boolean isInLargeValue() {
        return structure.isInLargeValue();
    }

    boolean hasEnded() {
        return end != null;
    }

    /** The number of keys so far. */
    long keys() {
        return structure.keys();
    }

    /** The ID of the exported cluster; empty before the first line. */
    String clusterId() {
        return preamble.isEmpty() ? "" : preamble.getFirst().text("clusterId");
    }

    /** The prefix that the header names; empty for a full backup, and for any backup of 0.13.0 or earlier. */
    String prefix() {
        return preamble.isEmpty() ? "" : preamble.getFirst().text("prefix");
    }

    /** Whether the last line says that the backup is consistent; empty if it does not say, as before version 0.6.0. */
    Optional<Boolean> consistency() {
        return Optional.ofNullable(end).filter(line -> line.names("consistent")).map(line -> line.isTrue("consistent"));
    }

    boolean isConsistent() {
        return consistency().orElse(false);
    }

    /** What the export had to leave out, according to the last line; null if nothing. */
    @Nullable String omissions() {
        if (end == null || (end.number("missing") == 0 && !end.has("gaps"))) {
            return null;
        }
        List<String> names = end.list("damaged", String.class);
        return Counts.of(end.number("missing"), "unreadable key") + " " + names.subList(0, Math.min(names.size(), 10))
                + " and " + Counts.of(end.list("gaps", Number.class).size(), "slot") + " that could not be listed";
    }
}
