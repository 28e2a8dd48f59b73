package io.kadmos.http.access;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.springframework.stereotype.Component;

import io.kadmos.access.Authenticator;
import io.kadmos.access.Permission;
import io.kadmos.access.Principal;
import io.kadmos.http.common.Routes;

/**
 * Authenticates a request by the token in its {@link Credentials}, and checks what its request line shows, so that no
 * body is read in vain. A path that is neither public nor of a front end requires {@link Permission#ADMIN}, so new
 * paths are protected by default. A rejection reveals nothing about keys. Thread-safe.
 */
@Component
public final class TokenAuthorization {

    private static final String PRINCIPAL = Principal.class.getName();
    /** Paths that need no token: the console, which is the same on every node, health, and the OpenAPI document. */
    private static final Pattern OPEN = Pattern
            .compile("/|/console|/console/.*|/actuator/health|/actuator/health/.*|/v3/api-docs");

    private final Optional<Authenticator> authenticator;
    private final Routes routes;

    TokenAuthorization(Optional<Authenticator> authenticator, Routes routes) {
        this.authenticator = authenticator;
        this.routes = routes;
    }

    public boolean isOn() {
        return authenticator.isPresent();
    }

    /** The client of a request that has passed {@link #check}. */
    public Principal principal(HttpServletRequest request) {
        return isOn() ? (Principal) Objects.requireNonNull(request.getAttribute(PRINCIPAL)) : Principal.UNRESTRICTED;
    }

    /** Attaches the principal to a request. @throws Problem if the request is not allowed, or its key is invalid */
    public void check(HttpServletRequest request) {
        String path = request.getRequestURI();
        if (authenticator.isPresent() && !OPEN.matcher(path).matches()) {
            Principal principal = authenticator.get().authenticate(Credentials.token(request));
            request.setAttribute(PRINCIPAL, principal);
            routes.frontEnd(path).ifPresentOrElse(frontEnd -> frontEnd.authorize(principal, request),
                    () -> requireAdmin(principal, path.equals("/cluster/export")));
        }
    }

    private static void requireAdmin(Principal principal, boolean isExport) {
        if (!principal.has(Permission.ADMIN) && !(isExport && principal.has(Permission.BACKUP))) {
            throw Principal.forbidden(isExport
                    ? "an export requires a token with the backup or admin permission"
                    : "this path requires a token with the admin permission");
        }
    }
}
