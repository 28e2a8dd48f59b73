package io.kadmos.service.value;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Marks;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/** Sets and tests the mark of the values that LOCK created; see {@link Marks}. Stateless. */
public final class LockMark {

    private LockMark() {}

    /** The content type to store for a lock. @throws Problem if it would be too long */
    public static String addTo(String contentType) {
        String marked = contentType + Marks.LOCK;
        if (marked.length() >= Body.MAX_CONTENT_TYPE) {
            throw new Problem(Kind.BAD_REQUEST, "the Content-Type of a lock must be shorter than "
                    + (Body.MAX_CONTENT_TYPE - Marks.LOCK.length()) + " bytes");
        }
        return marked;
    }

    public static boolean isOn(Body body) {
        return body.contentType().endsWith(Marks.LOCK);
    }
}
