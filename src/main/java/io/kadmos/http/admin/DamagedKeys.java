package io.kadmos.http.admin;

import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Bytes;
import io.kadmos.format.KeyNames;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.value.JsonInput;

/** The body of {@code POST /cluster/damaged}: {@code {"keys":["color"]}}. */
final class DamagedKeys {

    private DamagedKeys() {}

    /**
     * Parses a body.
     *
     * @throws Problem if it has any other form, or names no key or too many
     */
    static List<Key> parse(JsonMapper json, Bytes body, KeyNames paths) {
        List<Key> keys = new ArrayList<>();
        try {
            for (JsonNode each : json.readTree(JsonInput.text(body.array())).path("keys")) {
                if (!each.isString()) {
                    throw malformed("keys[" + keys.size() + "] must be a string");
                }
                keys.add(key(each.stringValue(), paths));
            }
        } catch (JacksonException e) {
            throw malformed(JsonInput.describe(e));
        }
        if (keys.isEmpty() || keys.size() > DamageController.MAX_KEYS) {
            throw malformed("found " + keys.size() + " keys");
        }
        return keys;
    }

    /** Also accepts internal keys (protocol.md R19, L1), which have no path but can be corrupt too. */
    private static Key key(String text, KeyNames paths) {
        try {
            Key key = Key.of(text);
            if (key.isInternal()) {
                return key;
            }
        } catch (IllegalArgumentException _) { // reported below
        }
        return paths.of(text);
    }

    private static Problem malformed(String cause) {
        return new Problem(Kind.BAD_REQUEST, cause + "; the body must be {\"keys\":[\"a key\"]}, with 1 to "
                + DamageController.MAX_KEYS + " keys");
    }
}
