package io.kadmos.access;

import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/** Turns the text of a token into a {@link Principal}. Thread-safe. */
public final class Authenticator {

    private volatile AccessTokens tokens;

    public Authenticator(AccessTokens tokens) {
        this.tokens = tokens;
    }

    /** Puts other tokens in force, also for existing principals. */
    public void replace(AccessTokens others) {
        tokens = others;
    }

    /** The owner of a token. @throws Problem if the token is unknown */
    public Principal authenticate(String text) {
        AccessTokens inForce = tokens;
        AccessToken found = find(inForce, text);
        return new Principal(() -> tokens.equals(inForce) ? found : find(tokens, text));
    }

    private static AccessToken find(AccessTokens among, String text) {
        return among.find(text).orElseThrow(() -> new Problem(Kind.UNAUTHENTICATED, "the token is unknown")
                .withHeader("WWW-Authenticate", "Bearer error=\"invalid_token\""));
    }
}
