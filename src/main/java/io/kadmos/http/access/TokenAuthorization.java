package io.kadmos.http.access;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.springframework.stereotype.Component;

import io.kadmos.access.AccessToken;
import io.kadmos.access.Authenticator;
import io.kadmos.access.Permission;
import io.kadmos.access.Principal;
import io.kadmos.http.common.KeyPath;
import io.kadmos.http.common.Routes;
import io.kadmos.problem.Problem;

/**
 * Authenticates a request by the token in its {@link AuthorizationHeader}, and checks what its request line shows, so
 * that no body is read in vain. A route that is not listed here and not of a front end requires {@link
 * Permission#ADMIN}, so new routes are protected by default. A rejection reveals nothing about keys. Thread-safe.
 */
@Component
public final class TokenAuthorization {

    private static final String PRINCIPAL = Principal.class.getName();
    /** Paths that need no token: the console, which is the same on every node, health, and the OpenAPI document. */
    private static final Pattern OPEN = Pattern
            .compile("/|/console|/console/.*|/actuator/health|/actuator/health/.*|/v3/api-docs");

    /** Paths whose GET changes nothing, and returns neither a value nor a key that the request did not name. */
    private static final Pattern MONITORED = Pattern.compile("/cluster(/(nodes|routing-table|lookup|"
            + "placement|explain|usage|stop-check|replication|drain|files|events))?");

    private static final Pattern PLAIN_QUERY = Pattern.compile("(?:(?:consistency|ttl)=[\\w.%+]+(?:&|$)){0,2}");

    private final Optional<Authenticator> authenticator;
    private final Routes routes;
    private final FreshAccessCheck freshness;

    TokenAuthorization(Optional<Authenticator> authenticator, Routes routes, FreshAccessCheck freshness) {
        this.authenticator = authenticator;
        this.routes = routes;
        this.freshness = freshness;
    }

    public boolean isOn() {
        return authenticator.isPresent();
    }

    /** The client of a request that has passed {@link #check}. */
    public Principal principal(HttpServletRequest request) {
        return isOn() ? (Principal) Objects.requireNonNull(request.getAttribute(PRINCIPAL)) : Principal.UNRESTRICTED;
    }

    /** Who has sent a request; empty if that is unknown, or the request was rejected before {@link #check}. */
    static Optional<AccessToken> tokenOf(HttpServletRequest request) {
        return Optional.ofNullable((Principal) request.getAttribute(PRINCIPAL)).map(Principal::token);
    }

    /**
     * Attaches the principal to a request.
     *
     * @param isHostAllowed whether a node without tokens would accept the request's {@code Host} header
     * @throws Problem if the request is not allowed, its key is invalid, or the stored tokens cannot be read
     */
    public void check(HttpServletRequest request, BooleanSupplier isHostAllowed) {
        String path = request.getRequestURI();
        if (authenticator.isEmpty()) {
            request.setAttribute(PRINCIPAL, Principal.UNRESTRICTED);
            freshness.awaitPolicies(request);
        } else if (!OPEN.matcher(path).matches()) {
            Optional<Principal> anyone = anonymous(request);
            boolean isAnonymous = anyone.isPresent() && request.getHeader("Authorization") == null
                    && isHostAllowed.getAsBoolean();
            Principal client = isAnonymous ? anyone.get() : authenticate(request);
            request.setAttribute(PRINCIPAL, anyone.map(client::withPermissionsOf).orElse(client));
            if (anyone.isEmpty() && !path.equals(AuthController.WHOAMI)) {
                authorize(client, request, path);
            }
        }
    }

    /**
     * Lets only the console and monitoring pass while this node lacks access settings that it requires.
     *
     * @throws Problem for any other request
     */
    public void requireSafeguards(HttpServletRequest request) {
        Optional<Problem> refusal = freshness.gate().refusal();
        if (refusal.isPresent() && !OPEN.matcher(request.getRequestURI()).matches() && !isMonitoring(request)) {
            throw refusal.get();
        }
    }

    private Principal authenticate(HttpServletRequest request) {
        String token = AuthorizationHeader.token(request);
        try {
            freshness.awaitTokens(request);
        } catch (Problem outage) {
            throw attributed(outage, token, request);
        }
        return authenticator.orElseThrow().authenticate(token);
    }

    /** The saved copy still names the client for logs and metrics. Only such a client learns the names of nodes. */
    private Problem attributed(Problem outage, String token, HttpServletRequest request) {
        try {
            request.setAttribute(PRINCIPAL, authenticator.orElseThrow().authenticate(token));
            return outage;
        } catch (Problem _) { // the token may have been added since
            return outage.withDetail("this node cannot check the token now, because it cannot read the stored tokens");
        }
    }

    static boolean isMonitoring(HttpServletRequest request) {
        return isGetOrHead(request) && MONITORED.matcher(request.getRequestURI()).matches();
    }

    /** Only a plain read of one key: a filtered listing would mislead a client that awaits a challenge. */
    private Optional<Principal> anonymous(HttpServletRequest request) {
        String query = request.getQueryString();
        if (!authenticator.orElseThrow().hasAnonymousReads() || !isGetOrHead(request)
                || (query != null && !PLAIN_QUERY.matcher(query).matches())) {
            return Optional.empty();
        }
        return routes.keyOf(request.getRequestURI()).filter(key -> !key.text().endsWith("/"))
                .flatMap(authenticator.orElseThrow()::anonymous);
    }

    private static boolean isGetOrHead(HttpServletRequest request) {
        return request.getMethod().equals("GET") || request.getMethod().equals("HEAD");
    }

    private void authorize(Principal principal, HttpServletRequest request, String path) {
        if (principal.token().type() == AccessToken.Type.JWT && principal.token().identities().isEmpty()) {
            throw Principal.forbidden("the token is valid, but its claims match no identity in the tokens file; its"
                    + " subject is " + principal.token().subject());
        }
        if (isMonitoring(request)) {
            if (!principal.mayMonitor()) {
                throw Principal.forbidden("this path requires a token with the monitor or admin permission");
            }
        } else if (!path.equals(AuthController.SESSION) && !path.equals(KeyPath.TRANSACTIONS)) {
            routes.frontEnd(path).ifPresentOrElse(frontEnd -> frontEnd.authorize(principal, request), () -> {
                routes.requireController(request);
                requireAdmin(principal, path.equals("/cluster/export"));
            });
        }
    }

    /**
     * Checks the permission for a path that is not of a front end.
     *
     * @throws Problem if it is missing
     */
    public static void requireAdmin(Principal principal, boolean isExport) {
        if (!principal.has(Permission.ADMIN) && !(isExport && principal.has(Permission.BACKUP))) {
            throw Principal.forbidden(isExport
                    ? "an export requires a token with the backup or admin permission"
                    : "this path requires a token with the admin permission");
        }
    }
}
