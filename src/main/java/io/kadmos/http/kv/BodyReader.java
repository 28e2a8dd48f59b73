package io.kadmos.http.kv;

import jakarta.servlet.http.HttpServletRequest;

import io.kadmos.dht.record.Bytes;
import io.kadmos.http.Admission;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * Reads a whole {@link RequestBody} into memory, within a size limit. A body whose Content-Length is too large is not
 * read. Memory is reserved and allocated as bytes arrive. Thread-safe; blocks.
 */
public final class BodyReader {

    private final int maxBytes;
    private final Admission admission;

    public BodyReader(int maxBytes, Admission admission) {
        this.maxBytes = maxBytes;
        this.admission = admission;
    }

    /**
     * Reads the whole body. The caller must release its bytes from the {@link Admission}.
     *
     * @throws Problem if the body is too large, too slow or malformed, does not match its digests, or exceeds the
     *     memory budget
     */
    public Bytes read(HttpServletRequest request) {
        return new RequestBody(request, maxBytes, () -> tooLarge(maxBytes), admission).readIfAtMost(maxBytes)
                .orElseThrow();
    }

    /** The problem of a value that must fit into one record, or of another body that is read whole. */
    public static Problem tooLarge(int maxBytes) {
        return new Problem(Kind.VALUE_TOO_LARGE, "a value must be at most " + maxBytes + " bytes in this kind of"
                + " request").with("limit", maxBytes);
    }
}
