package io.kadmos.http.admin;

import java.util.HashSet;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.value.JsonInput;

/**
 * The body of {@code POST /cluster/recover}: {@code {"lost":[{"node":"<40 hex>","disk":"<32 hex>"}]}}. An empty body or
 * list means all missing disks in a dry run, and none in a confirmed request.
 */
record LostDisks(Set<Member> members) {

    private static final String SHAPE = "the body must be {\"lost\":[{\"node\":\"40 hex characters\","
            + "\"disk\":\"32 hex characters\"}]}";

    LostDisks {
        members = Set.copyOf(members);
    }

    /**
     * Parses a body.
     *
     * @throws Problem if it has any other form
     */
    static LostDisks parse(JsonMapper json, Bytes body) {
        String text = JsonInput.text(body.array());
        if (text.isBlank()) {
            return new LostDisks(Set.of());
        }
        try {
            Set<Member> members = new HashSet<>();
            JsonNode root = json.readTree(text);
            JsonNode lost = root.path("lost");
            if (!root.isObject() || !(lost.isMissingNode() || lost.isArray())) {
                throw new Problem(Kind.BAD_REQUEST, SHAPE);
            }
            for (int i = 0; i < lost.size(); i++) {
                members.add(member(lost.path(i), i));
            }
            return new LostDisks(members);
        } catch (JacksonException e) {
            throw new Problem(Kind.BAD_REQUEST, JsonInput.describe(e) + "; " + SHAPE);
        }
    }

    private static Member member(JsonNode entry, int index) {
        try {
            return new Member(Id.parse(entry.path("node").asString("")), DiskId.parse(entry.path("disk").asString("")));
        } catch (IllegalArgumentException e) {
            throw new Problem(Kind.BAD_REQUEST, "lost[" + index + "] must have a node ID and a disk ID; " + SHAPE);
        }
    }
}
