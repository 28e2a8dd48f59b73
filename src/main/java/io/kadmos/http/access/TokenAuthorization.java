package io.kadmos.http.access;

import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.kadmos.dht.id.Key;
import io.kadmos.http.GatewaySettings;
import io.kadmos.http.kv.KeyPath;
import io.kadmos.http.kv.Query;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * Authenticates and authorizes requests by the token in their {@link Credentials}. A path that is neither public nor a
 * key requires {@link Permission#ADMIN}, so new paths are protected by default. A rejection reveals nothing about keys. A
 * write-only token learns from a write whether the key existed, and its ETag. Thread-safe.
 */
public final class TokenAuthorization {

    /**
     * Paths that need no token: the console, whose pages are the same on every node, health, and the OpenAPI document.
     */
    private static final Pattern OPEN = Pattern
            .compile("/|/console|/console/.*|/actuator/health|/actuator/health/.*|/v3/api-docs");
    /** The methods of a path that names no key: a listing and a batch. */
    private static final Set<String> MANY_KEYS = Set.of("GET", "HEAD", "POST");
    private static final Map<String, Permission> FOLDER_METHODS = Map.of("PROPFIND", Permission.READ, "MKCOL", Permission.WRITE);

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
        AccessToken token = find(Credentials.token(request));
        if (path.equals("/cluster/export")) {
            require(token.has(Permission.BACKUP) || token.has(Permission.ADMIN),
                    "an export requires a token with the backup or admin permission");
            return;
        }
        if (!path.startsWith(KeyPath.PREFIX)) {
            require(token.has(Permission.ADMIN), "this path requires a token with the admin permission");
            return;
        }
        Permission ofFolder = FOLDER_METHODS.get(request.getMethod());
        if (ofFolder != null) {
            checkFolder(token, ofFolder, path);
            return;
        }
        boolean isPlainPost = request.getMethod().equals("POST") && !path.equals(KeyPath.PREFIX)
                && !new Query(request.getQueryString()).hasFunction();
        Set<Permission> needed = rights(isPlainPost ? "PUT" : request.getMethod());
        boolean isOfManyKeys = path.equals(KeyPath.PREFIX) && MANY_KEYS.contains(request.getMethod());
        if (!needed.isEmpty() && !isOfManyKeys) {
            require(token, needed, keys.parse(path));
        }
    }

    /** A WebDAV client also visits the parents of its folder, so a permission anywhere inside a folder suffices. */
    private void checkFolder(AccessToken token, Permission needed, String path) {
        if (!path.equals(KeyPath.PREFIX)) {
            Key key = keys.parse(path);
            String folder = key.text().endsWith("/") ? key.text() : key.text() + "/";
            require(token.allows(needed, key) || token.allowsInside(needed, folder),
                    "the token does not allow this method for any key in this folder");
        }
    }

    /** Checks the permissions for a method. @throws Problem if the token lacks one or has been revoked */
    void require(String bearer, String method, Key key) {
        require(find(bearer), rights(method), key);
    }

    private static void require(AccessToken token, Set<Permission> needed, Key key) {
        if (!needed.stream().allMatch(right -> token.allows(right, key))) {
            throw forbidden("the token does not allow this method for this key; missing permission: "
                    + needed.stream().filter(right -> !token.allows(right, key)).sorted()
                            .map(right -> right.name().toLowerCase(Locale.ROOT)).collect(Collectors.joining(", ")));
        }
    }

    /** The prefixes of all keys that may be read with a token, now. @throws Problem if it is not known */
    List<String> readable(String bearer) {
        return find(bearer).readable();
    }

    /** The token that is in force now. @throws Problem if there is none */
    private AccessToken find(String bearer) {
        return tokens.find(bearer)
                .orElseThrow(
                        () -> Credentials.unauthenticated("the token is unknown", "Bearer error=\"invalid_token\""));
    }

    /** The permissions that a method requires. Updates require read, because they reveal the value. */
    private static Set<Permission> rights(String method) {
        return switch (method) {
            case "GET", "HEAD" -> Set.of(Permission.READ);
            case "PUT" -> Set.of(Permission.WRITE);
            case "POST", "PATCH", "LOCK", "UNLOCK" -> Set.of(Permission.READ, Permission.WRITE);
            case "DELETE" -> Set.of(Permission.DELETE);
            default -> Set.of();
        };
    }

    private static void require(boolean allowed, String detail) {
        if (!allowed) {
            throw forbidden(detail);
        }
    }

    private static Problem forbidden(String detail) {
        return new Problem(Kind.FORBIDDEN, detail)
                .withHeader("WWW-Authenticate", "Bearer error=\"insufficient_scope\"");
    }

}
