package io.kadmos.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds what a node would reject in a backup, before any key is written. It repeats the node's fixed rules for a line,
 * and {@code CliIT} checks that both agree. The limits that depend on settings are tried on a node.
 */
final class ImportCheck {

    private static final String TOKEN = "[!#$%&'*+.^_`|~0-9A-Za-z-]+";
    private static final String QUOTED = "\"(?:[\\t !#-\\[\\]-~]|\\\\[\\t -~])*\"";
    private static final Pattern MEDIA_TYPE = Pattern.compile(TOKEN + "/" + TOKEN
            + "(?:[ \\t]*+;[ \\t]*+(?:" + TOKEN + "=(?:" + TOKEN + "|" + QUOTED + "))?+)*+");
    private static final Pattern CODINGS = Pattern.compile("|" + TOKEN + "(?:[ \\t]*+,[ \\t]*+" + TOKEN + ")*+");
    private static final Pattern LABEL_SEPARATOR = Pattern.compile("\\x1f");
    private static final int MAX_TYPE_BYTES = 127;
    private static final int MAX_ENCODING_BYTES = 64;
    private static final int MAX_CHUNK_BYTES = 1 << 20;
    private static final Duration MAX_TIME_LEFT = Duration.ofDays(3654);

    private final BackupScan backup;
    private final Instant latestExpiry = Instant.now().plus(MAX_TIME_LEFT);
    private Json longestKey = new Json();
    private Json largestValue = new Json();

    ImportCheck(BackupScan backup) {
        this.backup = backup;
    }

    /** Reads the whole backup, and checks the lines that a restore of this prefix sends. */
    void read(String prefix) throws IOException {
        boolean isIncluded = false;
        for (Json line = backup.next(); line != null; line = backup.next()) {
            if (line.has("key")) {
                isIncluded = line.text("key").startsWith(prefix);
            }
            if (line.has("key") && isIncluded) {
                checkEntry(line);
            } else if (line.has("chunk") && isIncluded) {
                backup.require(decodedBytes(text(line, "chunk")) <= MAX_CHUNK_BYTES, "a chunk must be at most 1 MiB");
            } else if (line.has("aborted") && isIncluded) {
                backup.require(line.isText("aborted"), "\"aborted\" must be a string");
            } else if (line.number("kadmos") == 2) {
                backup.require(!line.names("cluster"), "a backup must have only one header");
            }
        }
    }

    private void checkEntry(Json line) throws IOException {
        String key = text(line, "key");
        backup.require(!key.isEmpty() && !Request.hasDotSegment(key) && key.codePoints()
                .noneMatch(each -> Character.isISOControl(each) || Character.getType(each) == Character.SURROGATE),
                "a key must be valid Unicode, not empty, and without control characters and dot segments");
        // Version 0.1.0 exports the encoding as part of the type.
        String[] label = LABEL_SEPARATOR.split(text(line, "contentType"), 2);
        backup.require(label[0].length() <= MAX_TYPE_BYTES && MEDIA_TYPE.matcher(label[0]).matches(),
                "\"contentType\" must be a media type");
        String embedded = label.length > 1 ? label[1] : "";
        String encoding = line.names("contentEncoding") ? text(line, "contentEncoding") : embedded;
        backup.require(encoding.length() <= MAX_ENCODING_BYTES && CODINGS.matcher(encoding).matches(),
                "\"contentEncoding\" must be a list of content codings, such as gzip");
        backup.require(!line.names("expiresAt") || isExpiry(line.text("expiresAt")),
                "\"expiresAt\" must be an RFC 3339 timestamp at most 10 years in the future");
        if (line.names("value")) {
            backup.require(decodedBytes(text(line, "value")) <= MAX_CHUNK_BYTES, "\"value\" must be at most 1 MiB");
        } else {
            backup.require(line.isInteger("length") && line.number("length") > MAX_CHUNK_BYTES,
                    "\"length\" must be a number of bytes above 1 MiB");
        }
        longestKey = keyBytes(line) > keyBytes(longestKey) ? line : longestKey;
        largestValue = valueBytes(line) > valueBytes(largestValue) ? line : largestValue;
    }

    private String text(Json line, String name) throws IOException {
        backup.require(line.isText(name), "\"" + name + "\" must be a string");
        return line.text(name);
    }

    private boolean isExpiry(String text) {
        try {
            return !Instant.parse(text).isAfter(latestExpiry);
        } catch (DateTimeException _) {
            return false;
        }
    }

    private static int keyBytes(Json line) {
        return line.text("key").getBytes(StandardCharsets.UTF_8).length;
    }

    private static long valueBytes(Json line) {
        return line.has("value") ? decodedBytes(line.text("value")) : line.number("length");
    }

    private static long decodedBytes(String base64) {
        int padding = base64.indexOf('=', base64.length() - 2);
        return (padding < 0 ? base64.length() : padding) * 3L / 4;
    }

    /** Imports the longest key and the largest value as expired or aborted, which a node checks and then skips. */
    void tryLimits(Nodes nodes) {
        for (Json line : Stream.of(longestKey, largestValue).distinct().filter(each -> each.has("key")).toList()) {
            String trial = backup.preamble().getFirst() + "\n" + (line.has("value")
                    ? new Json().putAll(line).put("expiresAt", Instant.EPOCH) + "\n{\"keys\":1}\n"
                    : "{\"kadmos\":2}\n" + line + "\n{\"aborted\":\"trial\"}\n{\"keys\":0}\n");
            nodes.send(new Request("POST", "/cluster/import").parameter("existing", "keep").slow()
                    .header("Content-Type", "application/x-ndjson")
                    .body(Request.Body.of(trial.getBytes(StandardCharsets.UTF_8))),
                    response -> accepted(response, line.text("key")));
        }
    }

    private static Json accepted(Response response, String key) throws IOException {
        try {
            return response.jsonWith("imported");
        } catch (Failure failure) {
            // Only the header has the same line number as in the file.
            throw new Failure(failure.exitCode(), "nothing was written: " + String.valueOf(failure.getMessage())
                    .replaceFirst("^line [23]", Matcher.quoteReplacement("key " + key)));
        }
    }
}
