package io.kadmos.http.access;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Enumeration;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.kadmos.dht.id.Key;
import io.kadmos.http.GatewaySettings;
import io.kadmos.http.kv.KeyPath;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * Authenticates and authorizes requests by bearer token (RFC 6750). A path that is neither public nor a key requires
 * {@link Right#ADMIN}, so new paths are protected by default. A rejection reveals nothing about keys. A write-only
 * token learns from a write whether the key existed, and its ETag. Thread-safe.
 */
public final class TokenAuthorization {

    /**
     * Paths that need no token: the console, whose pages are the same on every node, health, and the OpenAPI document.
     */
    private static final Pattern OPEN = Pattern
            .compile("/|/console|/console/.*|/actuator/health|/actuator/health/.*|/v3/api-docs");
    /**
     * The characters of RFC 6750 §2.1. The bound is longer than any useful token, and so few bytes are cheap to hash.
     */
    private static final Pattern BEARER = Pattern.compile("(?i:Bearer) +([A-Za-z0-9._~+/-]{1,512}=*) *");

    /** The methods of a path that names no key: a listing and a batch. */
    private static final Set<String> MANY_KEYS = Set.of("GET", "HEAD", "POST");

    private final KeyPath keys;
    private volatile AccessTokens tokens;

    /** Accepts requests that carry one of these tokens. */
    public TokenAuthorization(AccessTokens tokens, GatewaySettings settings) {
        this.tokens = tokens;
        this.keys = new KeyPath(settings.maxKeyBytes());
    }

    /** Puts other tokens in force, for every later request. */
    public void replace(AccessTokens others) {
        tokens = others;
    }

    /**
     * Checks the request line and headers. {@link KeyAccess} checks the keys of a batch, and listings are filtered by
     * {@link #readable}.
     *
     * @throws Problem if the token does not allow the request, or the key is invalid
     */
    public void check(HttpServletRequest request) {
        String path = request.getRequestURI();
        if (OPEN.matcher(path).matches()) {
            return;
        }
        AccessToken token = find(bearer(request));
        if (!path.startsWith(KeyPath.PREFIX)) {
            require(token.isAdmin(), "this path requires a token with the admin permission");
            return;
        }
        Set<Right> needed = rights(request.getMethod());
        boolean isOfManyKeys = path.equals(KeyPath.PREFIX) && MANY_KEYS.contains(request.getMethod());
        if (!needed.isEmpty() && !isOfManyKeys) {
            require(token, needed, keys.parse(path));
        }
    }

    /** Checks the permissions for a method. @throws Problem if the token lacks one or has been revoked */
    void require(String bearer, String method, Key key) {
        require(find(bearer), rights(method), key);
    }

    private static void require(AccessToken token, Set<Right> needed, Key key) {
        require(needed.stream().allMatch(right -> token.allows(right, key)),
                "the token does not allow this method for this key");
    }

    /** The prefixes of all keys that may be read with a token, now. @throws Problem if it is not known */
    List<String> readable(String bearer) {
        return find(bearer).readable();
    }

    /** The token of a request as it was sent. @throws Problem if there is none */
    static String bearer(HttpServletRequest request) {
        Enumeration<String> headers = request.getHeaders("Authorization");
        if (!headers.hasMoreElements()) {
            throw unauthenticated("the request must have the header \"Authorization: Bearer <token>\"", "Bearer");
        }
        Matcher bearer = BEARER.matcher(headers.nextElement());
        if (!bearer.matches() || headers.hasMoreElements()) {
            throw unauthenticated("the request must have exactly one Authorization header, of the form \"Bearer"
                    + " <token>\"", "Bearer");
        }
        return bearer.group(1);
    }

    /** The token that is in force now. @throws Problem if there is none */
    private AccessToken find(String bearer) {
        return tokens.find(bearer)
                .orElseThrow(() -> unauthenticated("the token is unknown", "Bearer error=\"invalid_token\""));
    }

    /** The permissions that a method requires. Updates require read, because they reveal the value. */
    private static Set<Right> rights(String method) {
        return switch (method) {
            case "GET", "HEAD" -> Set.of(Right.READ);
            case "PUT" -> Set.of(Right.WRITE);
            case "POST", "PATCH" -> Set.of(Right.READ, Right.WRITE);
            case "DELETE" -> Set.of(Right.DELETE);
            default -> Set.of();
        };
    }

    private static void require(boolean allowed, String detail) {
        if (!allowed) {
            throw new Problem(Kind.FORBIDDEN, detail)
                    .withHeader("WWW-Authenticate", "Bearer error=\"insufficient_scope\"");
        }
    }

    private static Problem unauthenticated(String detail, String challenge) {
        return new Problem(Kind.UNAUTHENTICATED, detail).withHeader("WWW-Authenticate", challenge);
    }
}
