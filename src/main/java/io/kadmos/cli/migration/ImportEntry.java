package io.kadmos.cli.migration;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;

import io.kadmos.cli.common.Failure;
import io.kadmos.client.internal.Request;
import io.kadmos.format.Json;
import io.kadmos.format.KeyNames;
import io.kadmos.problem.Problem;
import io.kadmos.service.value.LineMembers;

/**
 * One key of a file for {@code kadmos import}.
 *
 * @param attributes the fields {@code ttl}, {@code contentType} and {@code contentEncoding} of a batch line
 * @param refusal why the key cannot be stored, if the file alone shows that
 */
@SuppressWarnings("ArrayRecordComponent")
record ImportEntry(String key, byte[] value, Json attributes, @Nullable String refusal) {

    private static final KeyNames KEYS = new KeyNames(512);
    private static final List<String> FIELDS = List.of("put", "value", "text", "ttl", "contentType", "contentEncoding",
            "idempotencyKey");
    /** {@code LockFlagValue} and {@code SemaphoreFlagValue} of Consul's API. */
    private static final List<Long> CONSUL_LOCK_FLAGS = List.of(0x2ddccbc058a50c18L, 0xe0f69a2baa414de0L);
    /** A filter such as jq 1.6 rounds a 64-bit number by less than this. */
    private static final double ROUNDING = 4096;

    /** An element of {@code kvs}. etcdctl omits an empty value, and does not export the TTL of a lease. */
    static ImportEntry ofEtcd(Json pair, boolean isKeyDecoded, @Nullable String leaseTtl) {
        byte[] name = isKeyDecoded ? Request.utf8(text(pair, "key")) : base64(pair, "key");
        String key = new String(name, StandardCharsets.UTF_8);
        boolean isLeased = isSet(pair, "lease");
        if (!Arrays.equals(name, key.getBytes(StandardCharsets.UTF_8))) {
            return refused(key, "a key must be valid UTF-8; its Base64 is " + pair.text("key"));
        }
        return isLeased && leaseTtl == null
                ? refused(key, "it has a lease, and would become permanent; set its TTL with --lease-ttl")
                : of(key, pair.has("value") ? base64(pair, "value") : new byte[0],
                        new Json().put("ttl", isLeased ? leaseTtl : null));
    }

    /** An element of {@code consul kv export}. */
    static ImportEntry ofConsul(Json pair, boolean dropsFlags) {
        return of(text(pair, "key"), base64(pair, "value"), new Json()).checkingFlags(pair, "flags", dropsFlags);
    }

    /** An element of Consul's {@code ?recurse}, in which an empty value is null. */
    static ImportEntry ofConsulApi(Json pair, boolean dropsFlags) {
        byte[] value = pair.names("Value") && !pair.has("Value") ? new byte[0] : base64(pair, "Value");
        return pair.text("Session").isEmpty()
                ? of(text(pair, "Key"), value, new Json()).checkingFlags(pair, "Flags", dropsFlags)
                : refused(text(pair, "Key"), "it belongs to a session of Consul, and would become permanent");
    }

    private ImportEntry checkingFlags(Json pair, String field, boolean dropsFlags) {
        if (CONSUL_LOCK_FLAGS.stream().anyMatch(flag -> Math.abs((double) (pair.number(field) - flag)) < ROUNDING)) {
            return refused(key, "it is a lock or semaphore of Consul, and would become permanent");
        }
        return isSet(pair, field) && !dropsFlags
                ? refused(key, "it has flags; --drop-flags stores only its value")
                : this;
    }

    /** A batch line, read as a node reads it. The import sets its own conditions, and needs no idempotency key. */
    static ImportEntry ofLine(Json line) {
        String key = text(line, "put");
        line.allNames().stream().filter(name -> line.has(name) && !FIELDS.contains(name)).findFirst()
                .ifPresent(name -> {
                    throw new Failure("the field \"" + name + "\" is not supported in an import");
                });
        try (JsonParser parser = Json.FACTORY.createParser(ObjectReadContext.empty(), line.toString())) {
            parser.nextToken();
            LineMembers members = LineMembers.readOperation(parser);
            byte[] value = members.content();
            Json attributes = new Json().put("contentType", members.contentType().orElse(null))
                    .put("contentEncoding", members.text("contentEncoding").orElse(null))
                    .put("ttl", members.text("ttl").orElse(null));
            return attributes.text("ttl").equals("keep")
                    ? refused(key, "its ttl must be a duration")
                    : of(key, value, attributes);
        } catch (Problem problem) {
            throw new Failure(String.valueOf(problem.getMessage()));
        }
    }

    private static ImportEntry of(String key, byte[] value, Json attributes) {
        return new ImportEntry(key, value, attributes, null);
    }

    /** Checks the resulting key. A key without the prefix is refused, because it could collide with another one. */
    ImportEntry withoutPrefix(String prefix) {
        if (refusal != null) {
            return this;
        }
        if (!key.startsWith(prefix)) {
            return refused(key, "it does not begin with --strip-prefix; --prefix selects the keys that do");
        }
        try {
            String rest = key.substring(prefix.length());
            var _ = KEYS.of(rest);
            return of(rest, value, attributes);
        } catch (Problem problem) {
            return refused(key, String.valueOf(problem.getMessage()));
        }
    }

    ImportEntry withoutValue() {
        return of(key, new byte[0], attributes);
    }

    private static ImportEntry refused(String key, String reason) {
        return new ImportEntry(key, new byte[0], new Json(), reason);
    }

    /** Anything but zero counts, because a 64-bit number may be unsigned, rounded or quoted. */
    private static boolean isSet(Json object, String field) {
        return object.has(field) && !(object.isInteger(field) && object.number(field) == 0);
    }

    private static String text(Json object, String field) {
        if (!object.isText(field)) {
            throw new Failure("the field \"" + field + "\" must be a string");
        }
        return object.text(field);
    }

    /** Like a batch, this rejects leftover bits, which show that plain text was meant. */
    private static byte[] base64(Json object, String field) {
        String text = text(object, field);
        String requirement = "the field \"" + field + "\" must be Base64";
        byte[] bytes;
        try {
            bytes = Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException _) {
            throw new Failure(requirement);
        }
        if (!Base64.getEncoder().encodeToString(bytes).startsWith(text)) {
            throw new Failure(requirement);
        }
        return bytes;
    }

    @Nullable String attribute(String name) {
        return attributes.has(name) ? attributes.text(name) : null;
    }
}
