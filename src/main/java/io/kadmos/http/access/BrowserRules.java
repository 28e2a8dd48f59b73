package io.kadmos.http.access;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a browser may send here in the name of a page. A page of another origin may send nothing, unless its origin is
 * allowed; then the answers tell the browser so (CORS, the Fetch standard §3.3). And a page that was served by another
 * machine under a name which now points here (DNS rebinding) is known by that name in the header {@code Host}.
 * Immutable; callable from any thread.
 */
public final class BrowserRules {

    /** Stands for every origin, or every host. */
    public static final String ANY = "*";

    private static final String ANY_LABEL = "*.";

    private final Set<Origin> origins;
    private final boolean anyOrigin;
    private final List<Authority> hosts;
    private final boolean anyHost;
    private final boolean hasTokens;

    /** How clients of the node are authenticated. */
    public enum Authentication {
        NONE, TOKENS
    }

    /**
     * Rules with these settings.
     *
     * @param allowedOrigins texts for which {@link #isOrigin} holds, or {@link #ANY}
     * @param allowedHosts texts for which {@link #isHost} holds, or {@link #ANY}; empty for the default
     * @param authentication with tokens, a page that reaches the node by DNS rebinding can do nothing
     */
    public BrowserRules(List<String> allowedOrigins, List<String> allowedHosts, Authentication authentication) {
        this.hasTokens = authentication == Authentication.TOKENS;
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

    /** Whether a text is a host, with or without a port; {@code *.} at its begin stands for any labels. */
    public static boolean isHost(String text) {
        return Authority.parse(text).filter(each -> labels(each.host()).indexOf('*') < 0).isPresent();
    }

    private static String labels(String host) {
        return host.startsWith(ANY_LABEL) ? host.substring(ANY_LABEL.length()) : host;
    }

    /** Whether any foreign origin is allowed, so that answers depend on the origin. */
    public boolean knowsOrigins() {
        return anyOrigin || !origins.isEmpty();
    }

    /** Whether pages of a foreign origin may send requests. */
    public boolean allowsOrigin(String origin) {
        return anyOrigin || isNamed(origin);
    }

    /** Whether an origin is allowed by name: only then may its pages let the browser add what it knows of the user. */
    public boolean isNamed(String origin) {
        return Origin.parse(origin).filter(origins::contains).isPresent();
    }

    /**
     * Whether the node answers to a header {@code Host}. Loopback names always count: no page of another machine has
     * one. Where hosts are named, addresses count too: they cannot be made to point here, and probes use them.
     *
     * @param loopbackOnly whether the node listens on loopback only; then the default is strict, unless it has tokens
     */
    public boolean allowsHost(String header, boolean loopbackOnly) {
        if (anyHost || (hosts.isEmpty() && (!loopbackOnly || hasTokens))) {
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
