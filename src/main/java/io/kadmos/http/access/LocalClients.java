package io.kadmos.http.access;

import jakarta.servlet.http.HttpServletRequest;
import java.net.InetAddress;
import java.util.Collections;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * Enforces the authentication mode {@code auto}, in which a node serves only the clients on its own machine. A proxy or
 * a sidecar connects from loopback on behalf of other machines. Its headers need no trust here, because they can only
 * cause a refusal. Stateless.
 */
public final class LocalClients {

    /** Istio's sidecar connects from this address, and adds no header to plain TCP. */
    private static final InetAddress OF_SIDECAR = InetAddress.ofLiteral("127.0.0.6");
    private static final Pattern FORWARDED_FOR = Pattern.compile("(?i)(?:^|[,;])\\s*for=([^,;]*)");
    private static final Pattern PORT = Pattern.compile("(?<=^[0-9.]{7,15}|]):[^:]*$");
    private static final Pattern HEALTH = Pattern.compile("/actuator/health(/.*)?");

    private LocalClients() {}

    /**
     * Keeps other machines, and their web pages, from a node whose operator has chosen no authentication mode. Probes
     * are exempt.
     *
     * @param peer the address of the connection
     * @throws Problem if the request is not allowed
     */
    public static void check(BrowserRules rules, String peer, HttpServletRequest request) {
        if (!rules.servesLoopbackOnly() || HEALTH.matcher(request.getRequestURI()).matches()) {
            return;
        }
        if (!isLocal(peer, request)) {
            throw new Problem(Kind.FORBIDDEN, "this node serves only clients on loopback until its operator chooses"
                    + " tokens (kadmos.http.auth.mode=token), client certificates (server.ssl.client-auth=need), or"
                    + " full access for anyone (kadmos.http.auth.mode=none, or KADMOS_HTTP_AUTH_MODE=none)");
        }
        if (!rules.allowsHostWithoutToken(BrowserRules.hostOf(request), true)) {
            throw BrowserRules.foreignHost();
        }
    }

    /** Whether the peer of a connection is on loopback, and so is every client that its request was forwarded for. */
    static boolean isLocal(String peer, HttpServletRequest request) {
        Stream<String> listed = Stream.concat(headers(request, "X-Forwarded-For"), headers(request, "X-Real-IP"))
                .flatMap(list -> Stream.of(list.split(",")));
        Stream<String> named = headers(request, "Forwarded").flatMap(header -> FORWARDED_FOR.matcher(header).results())
                .map(found -> found.group(1).replace("\"", ""));
        return isLoopback(peer) && isLoopback(request.getRemoteAddr())
                && Stream.concat(listed, named).map(String::strip).filter(client -> !client.isEmpty())
                        .allMatch(client -> isLoopback(PORT.matcher(client).replaceFirst("")));
    }

    private static Stream<String> headers(HttpServletRequest request, String name) {
        return Collections.list(request.getHeaders(name)).stream();
    }

    private static boolean isLoopback(String text) {
        try {
            InetAddress address = InetAddress.ofLiteral(text);
            return address.isLoopbackAddress() && !address.equals(OF_SIDECAR);
        } catch (IllegalArgumentException _) { // a proxy may report any text
            return false;
        }
    }
}
