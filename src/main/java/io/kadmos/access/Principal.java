package io.kadmos.access;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

import io.kadmos.dht.id.Key;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * An authenticated client. Every check uses the rules that are in force at that moment, so revoking a token also ends
 * its batches and streams: each method then throws a {@link Problem}. Thread-safe.
 */
public final class Principal {

    private static final AccessToken ALL = AccessToken.withoutIdentity(AccessToken.Type.NONE,
            List.of(new AccessRule("", Set.of(Permission.values()))));
    /** The node itself, and every client of a node without authentication. */
    public static final Principal UNRESTRICTED = new Principal(ALL, () -> ALL, UnaryOperator.identity());

    private final AccessToken token;
    private final AccessToken atStart;
    private final Supplier<AccessToken> inForce;
    private final UnaryOperator<AccessToken> expiryCheck;
    private final Supplier<AccessToken> current;

    /** Both functions throw if the token is no longer valid. */
    Principal(AccessToken token, Supplier<AccessToken> inForce, UnaryOperator<AccessToken> expiryCheck) {
        this(token, token, inForce, expiryCheck);
    }

    private Principal(AccessToken token, AccessToken atStart, Supplier<AccessToken> inForce,
            UnaryOperator<AccessToken> expiryCheck) {
        this.token = token;
        this.atStart = atStart;
        this.inForce = inForce;
        this.expiryCheck = expiryCheck;
        this.current = () -> expiryCheck.apply(inForce.get());
    }

    /** The same client, for a transfer that may outlast its token. A removal or a lost permission still counts. */
    public Principal ignoringExpiry() {
        return new Principal(token, atStart, inForce, UnaryOperator.identity());
    }

    /** The token as it was when the request arrived. */
    public AccessToken token() {
        return token;
    }

    /** The same client with other permissions. A token must not get less than a client without one. */
    public Principal withPermissionsOf(Principal other) {
        return new Principal(token, other.atStart, other.inForce, other.expiryCheck);
    }

    /**
     * Checks an action on a key.
     *
     * @throws Problem if a permission is missing
     */
    public void require(Action action, Key key) {
        AccessToken now = current.get();
        for (Permission needed : action.permissions()) {
            if (!now.allows(needed, key)) {
                throw forbidden("the token does not allow this method for this key; missing permission: "
                        + action.permissions().stream().filter(each -> !now.allows(each, key))
                                .map(each -> each.name().toLowerCase(Locale.ROOT)).collect(Collectors.joining(", ")));
            }
        }
    }

    /** Whether {@link #require} would pass. */
    public boolean allows(Action action, Key key) {
        return action.permissions().stream().allMatch(needed -> allows(needed, key));
    }

    public boolean allows(Permission permission, Key key) {
        return current.get().allows(permission, key);
    }

    /** A WebDAV client also visits the parents of its folder, so a permission anywhere inside a folder suffices. */
    public void requireInFolder(Permission permission, Key name) {
        String folder = name.text().endsWith("/") ? name.text() : name.text() + "/";
        if (!allows(permission, name) && !current.get().allowsInside(permission, folder)) {
            throw forbidden("the token does not allow this method for any key in this folder");
        }
    }

    /** Whether a rule grants a permission for keys inside a folder, but none does for the whole folder. */
    public boolean allowsOnlyInside(Permission permission, Key folder) {
        return !allows(permission, folder) && current.get().allowsInside(permission, folder.text());
    }

    /** Whether any rule grants a permission. */
    public boolean has(Permission permission) {
        return current.get().has(permission);
    }

    /** Whether the client may view the state of the cluster. */
    public boolean mayMonitor() {
        return has(Permission.MONITOR) || has(Permission.ADMIN);
    }

    /** The prefixes of all keys that may be read. */
    public List<String> readable() {
        return current.get().readable();
    }

    /** The prefixes that could be read when the request arrived. */
    public List<String> readableAtStart() {
        return atStart.readable();
    }

    /** The problem of a missing permission. */
    public static Problem forbidden(String detail) {
        return new Problem(Kind.FORBIDDEN, detail)
                .withHeader("WWW-Authenticate", "Bearer error=\"insufficient_scope\"");
    }
}
