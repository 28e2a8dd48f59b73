package io.kadmos.http.access;

import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * The rules for requests from browsers. Cross-origin requests are rejected unless their origin is allowed (CORS, the
 * Fetch standard §3.3). DNS rebinding is detected by the foreign name in the {@code Host} header. Immutable.
 */
public final class BrowserRules {

    /** Stands for every origin, or every host. */
    public static final String ANY = "*";

    private static final String ANY_LABEL = "*.";

    private final Set<Origin> origins;
    private final boolean anyOrigin;
    private final List<Authority> hosts;
    private final boolean anyHost;
    private final Authentication authentication;

    /** How clients of the node are authenticated. */
    public enum Authentication {
        /** The operator has chosen nothing, so only clients on loopback are served. */
        UNSET,
        /** Anyone who can connect is served, which may take a client certificate. */
        NONE,
        /** Requests need a token. */
        TOKENS
    }

    /**
     * Rules with these settings.
     *
     * @param allowedOrigins texts for which {@link #isOrigin} holds, or {@link #ANY}
     * @param allowedHosts texts for which {@link #isHost} holds, or {@link #ANY}; empty for the default
     * @param authentication with tokens, a page that reaches the node by DNS rebinding can do nothing
     */
    public BrowserRules(List<String> allowedOrigins, List<String> allowedHosts, Authentication authentication) {
        this.authentication = authentication;
        this.anyOrigin = allowedOrigins.contains(ANY);
        this.origins = allowedOrigins.stream().map(Origin::parse).flatMap(Optional::stream)
                .collect(Collectors.toUnmodifiableSet());
        this.anyHost = allowedHosts.contains(ANY);
        this.hosts = allowedHosts.stream().map(Authority::parse).flatMap(Optional::stream).toList();
    }

    /** Whether a text is one origin, without a path and without a pattern. */
    public static boolean isOrigin(String text) {
        return Origin.parse(text).filter(each -> each.authority().host().indexOf('*') < 0).isPresent();
    }

    /** Whether a text is a host with an optional port. A leading {@code *.} matches any subdomain. */
    public static boolean isHost(String text) {
        return Authority.parse(text).filter(each -> labels(each.host()).indexOf('*') < 0).isPresent();
    }

    private static String labels(String host) {
        return host.startsWith(ANY_LABEL) ? host.substring(ANY_LABEL.length()) : host;
    }

    /** Clients of HTTP/1.0 may leave the header out; browsers never do. HTTP/2 has another field for it. */
    public static String hostOf(HttpServletRequest request) {
        String header = request.getHeader("Host");
        if (header != null) {
            return header;
        }
        return "HTTP/1.0".equals(request.getProtocol()) ? "localhost" : request.getServerName();
    }

    /** The response to a host that is not allowed. */
    public static Problem foreignHost() {
        return new Problem(Kind.FORBIDDEN, "the Host header names a host that this node does not accept; add the name"
                + " to kadmos.http.allowed-hosts");
    }

    /** Whether the client port serves only clients on loopback, wherever it listens. */
    boolean servesLoopbackOnly() {
        return authentication == Authentication.UNSET;
    }

    /** Whether any foreign origin is allowed, so that responses vary by origin. */
    public boolean knowsOrigins() {
        return anyOrigin || !origins.isEmpty();
    }

    /** Whether pages of a foreign origin may send requests. */
    public boolean allowsOrigin(String origin) {
        return anyOrigin || isNamed(origin);
    }

    /** Whether an origin is listed explicitly. Only such origins may send credentials. */
    public boolean isNamed(String origin) {
        return Origin.parse(origin).filter(origins::contains).isPresent();
    }

    /**
     * Whether the node accepts a {@code Host} header. Loopback names are always accepted, because no remote page has
     * one. If hosts are configured, IP addresses are accepted too: they cannot be rebound, and probes use them.
     *
     * @param loopbackOnly whether the node listens on loopback only; then the default is strict, unless it has tokens
     */
    public boolean allowsHost(String header, boolean loopbackOnly) {
        return allowsHostWithoutToken(header, loopbackOnly && authentication != Authentication.TOKENS);
    }

    /** Like {@link #allowsHost}, for an anonymous read, which no token protects from DNS rebinding. */
    public boolean allowsHostWithoutToken(String header, boolean loopbackOnly) {
        if (anyHost || (hosts.isEmpty() && !loopbackOnly)) {
            return true;
        }
        return Authority.parse(header).filter(asked -> asked.isLoopback() || (!hosts.isEmpty() && asked.isAddress())
                || hosts.stream().anyMatch(each -> covers(each, asked))).isPresent();
    }

    private static boolean covers(Authority allowed, Authority asked) {
        boolean samePort = allowed.port() == Authority.NO_PORT || allowed.port() == asked.port();
        return samePort && (allowed.host().startsWith(ANY_LABEL)
                ? asked.host().endsWith(allowed.host().substring(1))
                : Objects.equals(allowed.host(), asked.host()));
    }
}
