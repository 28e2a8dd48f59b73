package io.kadmos.access.issuer;

import java.util.Locale;

import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/** The checks that a token can fail. A 401 names one in its member {@code check}. */
public enum TokenCheck {
    UNKNOWN, SIZE, FORMAT, ISSUER, SIGNATURE, AUDIENCE, EXPIRY, NOT_BEFORE, SESSION;

    /** The response to a token that fails this check. */
    public Problem failed(String detail) {
        return new Problem(Kind.UNAUTHENTICATED, detail)
                .with("check", name().toLowerCase(Locale.ROOT).replace('_', '-'))
                .withHeader("WWW-Authenticate", "Bearer error=\"invalid_token\"");
    }
}
