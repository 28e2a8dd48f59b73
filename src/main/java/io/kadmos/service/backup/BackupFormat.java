package io.kadmos.service.backup;

import java.io.InputStream;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.register.Read.Value;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.backup.BackupLine.Aborted;
import io.kadmos.service.backup.BackupLine.Broken;
import io.kadmos.service.backup.BackupLine.Chunk;
import io.kadmos.service.backup.BackupLine.End;
import io.kadmos.service.backup.BackupLine.Entry;
import io.kadmos.service.backup.BackupLine.Header;
import io.kadmos.service.backup.BackupLine.LargeEntry;
import io.kadmos.service.backup.BackupLine.SecondVersion;
import io.kadmos.service.limits.GatewaySettings;
import io.kadmos.service.value.ContentEncodings;
import io.kadmos.service.value.ContentTypes;
import io.kadmos.service.value.JsonInput;
import io.kadmos.service.value.KeyNames;
import io.kadmos.service.value.ValueMembers;

/**
 * Writes and parses the lines of a backup, each a JSON object: {@code {"kadmos":1,"cluster","clusterId","startedAt"}},
 * then {@code {"key","contentType","contentEncoding","etag","expiresAt","value"}} for each key with the value in
 * Base64, then {@code {"keys":3}}, and there {@code "missing"} and {@code "damaged"} if keys could not be read. What a
 * value does not have is left out. A backup without the last line is incomplete. The parser ignores unknown names, so
 * that later versions may add some.
 *
 * <p>
 * Version 2 adds large values: a key's line has {@code "length"} instead of {@code "value"}, and is followed by
 * {@code {"chunk"}} lines, or ends early with {@code {"aborted"}}. The line {@code {"kadmos":2}} precedes the first
 * such value. A backup without large values therefore remains in version 1, which every release imports, and older
 * releases reject any other backup at that line. Callable from any thread.
 */
public final class BackupFormat {

    public static final String CONTENT_TYPE = "application/x-ndjson";

    private static final int VERSION = 1;
    private static final int VERSION_OF_LARGE_VALUES = 2;

    private final JsonMapper json;
    private final KeyNames keys;
    private final int maxValueBytes;

    public BackupFormat(JsonMapper json, GatewaySettings settings) {
        this.json = json;
        this.keys = new KeyNames(settings.maxKeyBytes());
        this.maxValueBytes = settings.maxValueBytes();
    }

    /** The longest line, without its end. */
    public int maxLineBytes() {
        return ValueMembers.maxLineBytes(maxValueBytes);
    }

    byte[] header(Header header) {
        Map<String, Object> members = new LinkedHashMap<>();
        members.put("kadmos", VERSION);
        members.put("cluster", header.cluster());
        members.put("clusterId", header.clusterId());
        members.put("startedAt", header.startedAt().toString());
        return line(members);
    }

    byte[] entry(Key key, Value value) {
        Map<String, Object> members = new LinkedHashMap<>();
        members.put("key", key.text());
        ValueMembers.add(value, members);
        return line(members);
    }

    byte[] secondVersion() {
        return line(Map.of("kadmos", VERSION_OF_LARGE_VALUES));
    }

    byte[] largeEntry(Key key, Value value, Manifest manifest) {
        Map<String, Object> members = new LinkedHashMap<>();
        members.put("key", key.text());
        Body label = new Body(manifest.contentType(), manifest.contentEncoding(), Bytes.EMPTY);
        ValueMembers.add(new Value(value.version(), label, value.expiresAt()), members);
        members.remove("value");
        members.put("length", manifest.length());
        return line(members);
    }

    byte[] chunk(byte[] bytes, int offset, int length) {
        return line(Map.of("chunk", Arrays.copyOfRange(bytes, offset, offset + length)));
    }

    byte[] aborted(String reason) {
        return line(Map.of("aborted", reason));
    }

    byte[] end(End end) {
        Map<String, Object> members = new LinkedHashMap<>();
        members.put("keys", end.keys());
        if (end.missing() > 0) {
            members.put("missing", end.missing());
            members.put("damaged", end.damaged());
        }
        if (!end.gaps().isEmpty()) {
            members.put("gaps", end.gaps());
        }
        return line(members);
    }

    byte[] broken(Broken broken) {
        return line(Map.of("error", broken.error()));
    }

    /** Parses a line. @throws Problem if it is malformed */
    BackupLine parse(InputStream line) {
        JsonNode members = tree(line);
        if (members.has("key")) {
            return entry(members);
        }
        if (members.has("kadmos")) {
            return header(members);
        }
        if (members.has("chunk")) {
            return new Chunk(bytes(members, "chunk"));
        }
        if (members.has("aborted")) {
            return new Aborted(text(members, "aborted"));
        }
        if (members.has("error")) {
            return new Broken(text(members, "error"));
        }
        if (members.path("keys").isIntegralNumber() && members.path("keys").canConvertToLong()) {
            return new End(members.path("keys").longValue(), members.path("missing").asLong(0),
                    members.path("damaged").valueStream().map(key -> key.asString("")).toList(),
                    members.path("gaps").valueStream().map(slot -> slot.asInt(0)).toList());
        }
        throw bad("a line must be the header, a key or the last line of a backup");
    }

    private JsonNode tree(InputStream line) {
        try {
            JsonNode tree = json.readTree(line);
            if (tree != null && tree.isObject()) {
                return tree;
            }
        } catch (JacksonException e) {
            throw bad(JsonInput.describeInLine(e));
        }
        throw bad("a line must be a JSON object");
    }

    private static BackupLine header(JsonNode members) {
        int version = members.path("kadmos").asInt(0);
        if (version == VERSION_OF_LARGE_VALUES && !members.has("cluster")) {
            return new SecondVersion();
        }
        if (version != VERSION) {
            throw bad("the format version of this backup is not supported; \"kadmos\" must be " + VERSION
                    + " in the header, and " + VERSION_OF_LARGE_VALUES + " before the first large value");
        }
        return new Header(text(members, "cluster"), text(members, "clusterId"), time(members, "startedAt"));
    }

    private BackupLine entry(JsonNode members) {
        // Version 0.1.0 exports an encoding that a later version stored as part of the type, after this separator.
        String[] label = text(members, "contentType").split("\\x1f", 2);
        String contentType = label[0];
        String embeddedEncoding = label.length > 1 ? label[1] : Body.NOT_ENCODED;
        if (!ContentTypes.isValid(contentType)) {
            throw bad("\"contentType\" must be a media type");
        }
        String contentEncoding = members.has("contentEncoding") ? text(members, "contentEncoding") : embeddedEncoding;
        if (!contentEncoding.isEmpty() && !ContentEncodings.isValid(contentEncoding)) {
            throw bad("\"contentEncoding\" must be a list of content codings, such as gzip");
        }
        Instant expiresAt = members.has("expiresAt") ? time(members, "expiresAt") : null;
        if (members.has("length") && !members.has("value")) {
            return new LargeEntry(keys.of(text(members, "key")), contentType, contentEncoding, length(members),
                    expiresAt);
        }
        Body body = new Body(contentType, contentEncoding, bytes(members, "value"));
        return new Entry(keys.of(text(members, "key")), body, expiresAt);
    }

    private static int length(JsonNode members) {
        JsonNode length = members.path("length");
        if (!length.isInt() || length.intValue() <= Body.MAX_VALUE_BYTES
                || length.intValue() > Manifest.MAX_VALUE_BYTES) {
            throw bad("\"length\" must be a number of bytes above 1 MiB and at most 1 GiB");
        }
        return length.intValue();
    }

    private Bytes bytes(JsonNode members, String name) {
        String base64 = text(members, name);
        try {
            byte[] bytes = Base64.getDecoder().decode(base64);
            if (bytes.length > maxValueBytes) {
                throw bad("a " + name + " must be at most " + maxValueBytes + " bytes");
            }
            return Bytes.wrap(bytes);
        } catch (IllegalArgumentException e) {
            throw bad("\"" + name + "\" must be Base64");
        }
    }

    private static Instant time(JsonNode members, String name) {
        try {
            return Instant.parse(text(members, name));
        } catch (DateTimeException e) {
            throw bad("\"" + name + "\" must be an RFC 3339 timestamp");
        }
    }

    private static String text(JsonNode members, String name) {
        JsonNode member = members.path(name);
        if (!member.isString()) {
            throw bad("\"" + name + "\" must be a string");
        }
        return member.stringValue();
    }

    private byte[] line(Map<String, ?> members) {
        byte[] object = json.writeValueAsBytes(members);
        byte[] line = Arrays.copyOf(object, object.length + 1);
        line[object.length] = '\n';
        return line;
    }

    private static Problem bad(String detail) {
        return new Problem(Kind.BAD_REQUEST, detail);
    }
}
