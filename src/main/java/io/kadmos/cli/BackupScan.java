package io.kadmos.cli;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.exc.UnexpectedEndOfInputException;

/**
 * Reads a backup line by line, plain or compressed, and verifies its structure: the header, the Base64 of every value,
 * the length of every large value, and the number of keys in the last line. Every defect is an {@link IOException}.
 */
final class BackupScan {

    private static final int BUFFER_BYTES = 64 << 10;

    private final JsonParser parser;
    /** The header, and the line that announces version 2 once it has been read. */
    private final List<Json> preamble = new ArrayList<>();
    private @Nullable Json end;
    private long lines;
    private long keys;
    /** The number of bytes that the current large value still lacks. */
    private long lacking;

    BackupScan(InputStream backup) throws IOException {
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
            if (token == null && end == null) {
                throw truncated();
            }
            if (token == null) {
                return null;
            }
            require(token == JsonToken.START_OBJECT && end == null,
                    end == null ? "a line must be a JSON object" : "nothing must follow the number of keys");
            Json line = Json.read(parser);
            check(line);
            lines++;
            return line;
        } catch (JacksonException e) {
            throw unreadable(e);
        }
    }

    private void check(Json line) throws IOException {
        if (line.has("error")) {
            throw new IOException("the backup is incomplete, because the export failed: " + line.text("error"));
        }
        if (preamble.isEmpty()) {
            require(line.number("kadmos") == 1, "a backup must begin with a header that has \"kadmos\":1");
            preamble.add(line);
        } else if (lacking > 0) {
            checkChunk(line);
        } else if (line.has("key")) {
            lacking = line.has("value") ? 0 : line.number("length");
            require(line.has("contentType") && (lacking > 0 || bytes(line, "value") >= 0),
                    "a key must have a content type and a value in Base64");
            keys++;
        } else if (line.has("keys")) {
            require(line.number("keys") == keys, "the backup must have " + line.number("keys") + " keys, not " + keys);
            end = line;
        } else {
            require(line.number("kadmos") == 2, "a line must be a key or the number of keys");
            if (preamble.size() == 1) {
                preamble.add(line);
            }
        }
    }

    private void checkChunk(Json line) throws IOException {
        if (line.has("aborted")) {
            lacking = 0;
            keys--;
            return;
        }
        int bytes = bytes(line, "chunk");
        require(bytes >= 0 && bytes <= lacking, "a large value must be followed by chunks of exactly its length");
        lacking -= bytes;
    }

    /** The length of a Base64 member; negative if it is missing or malformed. */
    private static int bytes(Json line, String name) {
        try {
            return line.has(name) ? Base64.getDecoder().decode(line.text(name)).length : -1;
        } catch (IllegalArgumentException _) {
            return -1;
        }
    }

    /** Rejects the current line unless a requirement holds. */
    void require(boolean holds, String requirement) throws IOException {
        if (!holds) {
            throw new IOException("line " + parser.currentLocation().getLineNr() + ": " + requirement);
        }
    }

    private IOException truncated() {
        return new IOException("the backup is incomplete: it ends after " + keys + " keys, without its last line");
    }

    private IOException unreadable(JacksonException e) {
        if (e instanceof UnexpectedEndOfInputException || e.getCause() instanceof EOFException) {
            return truncated();
        }
        return e instanceof JacksonIOException && e.getCause() instanceof IOException cause
                ? cause
                : new IOException("line " + e.getLocation().getLineNr() + ": a line must be a JSON object", e);
    }

    /** Reads until this many lines have been read. */
    void skipTo(long line) throws IOException {
        while (lines < line) {
            require(next() != null, "the backup has become shorter");
        }
    }

    /** The number of lines so far, without blank ones. */
    long lines() {
        return lines;
    }

    /** The lines with which a backup must begin if it continues at this position. */
    List<Json> preamble() {
        return List.copyOf(preamble);
    }

    boolean isInLargeValue() {
        return lacking > 0;
    }

    boolean hasEnded() {
        return end != null;
    }

    /** The number of keys so far. */
    long keys() {
        return keys;
    }

    /** The ID of the exported cluster; empty before the first line. */
    String clusterId() {
        return preamble.isEmpty() ? "" : preamble.getFirst().text("clusterId");
    }

    /** What the export had to leave out, according to the last line; null if nothing. */
    @Nullable String omissions() {
        if (end == null || (end.number("missing") == 0 && !end.has("gaps"))) {
            return null;
        }
        List<String> names = end.list("damaged", String.class);
        return end.number("missing") + " unreadable keys " + names.subList(0, Math.min(names.size(), 10)) + " and "
                + end.list("gaps", Number.class).size() + " slots that could not be listed";
    }
}
