package io.kadmos.http.access;

import jakarta.servlet.http.HttpServletRequest;
import java.net.InetAddress;
import java.util.Collections;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Recognizes the clients on this machine. A proxy or a sidecar connects from loopback on behalf of other machines. Its
 * headers need no trust here, because they can only cause a refusal. Stateless.
 */
public final class LocalClients {

    /** Istio's sidecar connects from this address, and adds no header to plain TCP. */
    private static final InetAddress OF_SIDECAR = InetAddress.ofLiteral("127.0.0.6");
    private static final Pattern FORWARDED_FOR = Pattern.compile("(?i)(?:^|[,;])\\s*for=([^,;]*)");
    private static final Pattern PORT = Pattern.compile("(?<=^[0-9.]{7,15}|]):[^:]*$");

    private LocalClients() {}

    /** Whether the peer of a connection is on loopback, and so is every client that its request was forwarded for. */
    public static boolean isLocal(String peer, HttpServletRequest request) {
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
