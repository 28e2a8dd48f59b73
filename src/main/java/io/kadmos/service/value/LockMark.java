package io.kadmos.service.value;

import io.kadmos.dht.record.Body;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * Marks the values that LOCK created, with a last parameter of their content type. The mark is therefore stored
 * atomically with the value, and survives updates, backups and nodes of versions that do not know LOCK. Every other
 * write by a client removes the mark from the content type that the client sent. Stateless.
 */
public final class LockMark {

    private static final String PARAMETER = ";kadmos-lock=1";

    private LockMark() {}

    /** The content type to store for a lock. @throws Problem if it would be too long */
    public static String addTo(String contentType) {
        String marked = contentType + PARAMETER;
        if (marked.length() >= Body.MAX_CONTENT_TYPE) {
            throw new Problem(Kind.BAD_REQUEST, "the Content-Type of a lock must be shorter than "
                    + (Body.MAX_CONTENT_TYPE - PARAMETER.length()) + " bytes");
        }
        return marked;
    }

    /** The content type to store for a value that is not a lock. */
    static String removeFrom(String contentType) {
        String rest = contentType;
        while (rest.endsWith(PARAMETER)) {
            rest = rest.substring(0, rest.length() - PARAMETER.length());
        }
        return rest;
    }

    public static boolean isOn(Body body) {
        return body.contentType().endsWith(PARAMETER);
    }
}
