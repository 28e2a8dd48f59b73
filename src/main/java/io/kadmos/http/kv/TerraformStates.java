package io.kadmos.http.kv;

import jakarta.servlet.http.HttpServletRequest;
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
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Read;
import io.kadmos.http.Admission;
import io.kadmos.http.LargeValues;
import io.kadmos.http.Operations;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * Keeps lock requests from destroying the state of Terraform or OpenTofu. Other servers accept one address for a state
 * and its lock, but here a lock is the value of its key. A state is recognized by its content, because a lock that was
 * created with PUT has no {@link LockMark} either. Thread-safe.
 */
final class TerraformStates {

    static final String MISCONFIGURATION = "this key holds a Terraform state, not a lock; lock_address and"
            + " unlock_address must name another key than address";

    /** The members that identify a state come first. */
    private static final int HEAD_BYTES = 4 << 10;
    private static final int MAX_MEMBERS = 32;
    private static final Set<String> MEMBERS_OF_STATE = Set.of("version", "serial", "outputs", "resources", "modules",
            "check_results");
    private static final byte[] START_OF_LOCK = "{\"ID\":".getBytes(StandardCharsets.US_ASCII);

    private final Admission admission;
    private final LargeValues large;

    TerraformStates(Admission admission, LargeValues large) {
        this.admission = admission;
        this.large = large;
    }

    /** Whether a value is what Terraform sends if its {@code lock_method} is PUT or POST. */
    static boolean isLock(Bytes value) {
        return Arrays.mismatch(value.array(), START_OF_LOCK) == START_OF_LOCK.length && value.length() <= HEAD_BYTES
                && members(value).contains("Operation");
    }

    /** Whether a DELETE is what Terraform sends as its {@code unlock_method}: it describes a body, even if empty. */
    static boolean isUnlock(HttpServletRequest delete) {
        return delete.getHeader("Content-MD5") != null && "application/json".equals(delete.getHeader("Content-Type"));
    }

    /** Repeats the reason in the member {@code ID}, which is all that Terraform shows of a rejected lock request. */
    static Problem visible(Problem problem) {
        return problem.with("ID", "none (" + problem.getMessage() + ")");
    }

    /** The current version of a key. @throws Problem if the key holds a state */
    Optional<Version> requireNoState(Key key, Operations traced) throws IOException {
        Optional<Read.Value> found = Results.read(traced.get(key, Consistency.LINEARIZABLE, admission));
        try {
            if (found.isPresent() && isState(found.get().body(), traced)) {
                throw visible(new Problem(Kind.UNSUITABLE_VALUE, MISCONFIGURATION));
            }
            return found.map(Read.Value::version);
        } finally {
            found.ifPresent(value -> admission.release(value.body().value().length()));
        }
    }

    boolean isState(Body body, Operations traced) throws IOException {
        if (LockMark.isOn(body)) {
            return false;
        }
        Set<String> members = members(head(body, traced));
        return members.contains("serial") && (members.contains("lineage") || members.contains("terraform_version")
                || (members.contains("version") && MEMBERS_OF_STATE.containsAll(members)));
    }

    /** A small value, or the beginning of a large value, in which a character that was cut is replaced. */
    private Bytes head(Body body, Operations traced) throws IOException {
        Optional<Manifest> manifest = Manifest.of(body);
        if (manifest.isEmpty()) {
            return body.value();
        }
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        ByteRange range = new ByteRange(0, Math.min(HEAD_BYTES, Representation.of(body).length()));
        ResponseBody.Downloads.of(large, traced).read(manifest.get(), range, head::write, () -> {});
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
