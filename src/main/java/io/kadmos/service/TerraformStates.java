package io.kadmos.service;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.Marks;
import io.kadmos.dht.register.Read;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.api.Requester;
import io.kadmos.service.limits.Reserved;
import io.kadmos.service.store.KeyOperations;
import io.kadmos.service.store.LargeValues;
import io.kadmos.service.value.LiteralJson;
import io.kadmos.service.value.Representation;

/**
 * Keeps lock requests from destroying the state of Terraform or OpenTofu. Other servers accept one address for a state
 * and its lock, but here a lock is the value of its key. A state is recognized by its content, because a lock that was
 * created with PUT has no lock mark either. Thread-safe.
 */
public record TerraformStates(KeyOperations store, LargeValues large) {

    public static final String MISCONFIGURATION = "this key holds a Terraform state, not a lock; lock_address and"
            + " unlock_address must name another key than address";

    /** The members that identify a state come first. */
    private static final int HEAD_BYTES = 4 << 10;
    private static final int MAX_MEMBERS = 32;
    private static final Set<String> MEMBERS_OF_STATE = Set.of("version", "serial", "outputs", "resources", "modules",
            "check_results");
    private static final byte[] START_OF_LOCK = "{\"ID\":".getBytes(StandardCharsets.US_ASCII);

    /** Whether a value is what Terraform sends if its {@code lock_method} is PUT or POST. */
    static boolean isLock(Bytes value) {
        return Arrays.mismatch(value.array(), START_OF_LOCK) == START_OF_LOCK.length && value.length() <= HEAD_BYTES
                && members(value).contains("Operation");
    }

    /** Repeats the reason in the member {@code ID}, which is all that Terraform shows of a rejected lock request. */
    public static Problem visible(Problem problem) {
        return problem.with("ID", "none (" + problem.getMessage() + ")");
    }

    /**
     * Reads a key.
     *
     * @throws Problem if it holds a state
     */
    public void requireNoState(Requester requester, Key key) throws IOException {
        try (Reserved<Optional<Read.Value>> found = store.read(requester, key, Consistency.LINEARIZABLE)) {
            requireNoState(requester, found.get());
        }
    }

    /**
     * Checks the value that a read has found.
     *
     * @throws Problem if it is a state
     */
    public void requireNoState(Requester requester, Optional<Read.Value> found) throws IOException {
        if (found.isPresent() && isState(found.get().body(), requester)) {
            throw visible(new Problem(Kind.UNSUITABLE_VALUE, MISCONFIGURATION));
        }
    }

    /** Whether a value is a state. Reads the first chunk of a large value. */
    public boolean isState(Body body, Requester requester) throws IOException {
        if (Marks.isLock(body)) {
            return false;
        }
        Set<String> members = members(head(body, requester));
        return members.contains("serial") && (members.contains("lineage") || members.contains("terraform_version")
                || (members.contains("version") && MEMBERS_OF_STATE.containsAll(members)));
    }

    /** A small value, or the beginning of a large value, in which a character that was cut is replaced. */
    private Bytes head(Body body, Requester requester) throws IOException {
        if (!Manifest.isIn(body)) {
            return body.value();
        }
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        large.read(requester, body, 0, Math.min(HEAD_BYTES, Representation.of(body).length()), head::write);
        return Bytes.wrap(head.toString(StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8));
    }

    /** The first member names of a JSON object, which may be truncated. */
    private static Set<String> members(Bytes json) {
        Set<String> names = new HashSet<>();
        var _ = LiteralJson.rewrite(json, (in, _) -> {
            for (String name = in.nextName(); name != null && names.size() < MAX_MEMBERS; name = in.nextName()) {
                names.add(name);
                in.nextToken();
                in.skipChildren();
            }
        });
        return names;
    }
}
