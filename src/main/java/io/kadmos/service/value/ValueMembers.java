package io.kadmos.service.value;

import java.util.Map;

import io.kadmos.dht.register.Read.Value;

/** The JSON members of a value in backups and batch results. Stateless. */
public final class ValueMembers {

    /** The most bytes of a line without its value, even if every character of the key is escaped. */
    private static final int OVERHEAD_BYTES = 8192;

    private ValueMembers() {}

    /** The longest line for values of this size, without its line feed and with each escape counted as one byte. */
    public static int maxLineBytes(int maxValueBytes) {
        return OVERHEAD_BYTES + (maxValueBytes + 2) / 3 * 4;
    }

    /** Adds the members of a value, which itself becomes Base64. What it does not have is left out. */
    public static void add(Value value, Map<String, Object> members) {
        members.put("contentType", value.body().contentType());
        if (!value.body().contentEncoding().isEmpty()) {
            members.put("contentEncoding", value.body().contentEncoding());
        }
        members.put("etag", value.version().text());
        if (value.expiresAt() != null) {
            members.put("expiresAt", value.expiresAt().toString());
        }
        members.put("value", value.body().value().array());
    }
}
