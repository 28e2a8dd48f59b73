package io.kadmos.http.access;

import java.net.InetAddress;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The host and port of a URL or {@code Host} header (RFC 3986 §3.2).
 *
 * @param host in lower case, without a trailing dot or IPv6 brackets
 * @param port {@link #NO_PORT} if absent
 */
record Authority(String host, int port) {

    static final int NO_PORT = -1;
    private static final int MAX_PORT = 0xffff;
    private static final Pattern FORM = Pattern
            .compile("(?:\\[([0-9a-f:.]{2,45})]|([a-z0-9*._-]{1,253}?)\\.?)(?::([0-9]{0,5}))?");
    private static final Pattern IPV4 = Pattern.compile("[0-9]{1,3}(?:\\.[0-9]{1,3}){3}");
    private static final String LOCALHOST = "localhost";

    /** Parses the text of a header or of a setting; empty if it names no host. */
    static Optional<Authority> parse(String text) {
        Matcher matcher = FORM.matcher(text.strip().toLowerCase(Locale.ROOT));
        if (!matcher.matches()) {
            return Optional.empty();
        }
        String digits = matcher.group(3);
        int port = digits == null || digits.isEmpty() ? NO_PORT : Integer.parseInt(digits);
        boolean isAddress = matcher.group(1) != null;
        Authority found = new Authority(isAddress ? matcher.group(1) : matcher.group(2), port);
        return port > MAX_PORT || (isAddress && !found.isAddress()) ? Optional.empty() : Optional.of(found);
    }

    /** Whether the host is an IP address, which DNS rebinding cannot redirect. */
    boolean isAddress() {
        return address().isPresent();
    }

    /** Whether the host is this machine for every resolver: a loopback address, or a name of RFC 6761 §6.3. */
    boolean isLoopback() {
        return host.equals(LOCALHOST) || host.endsWith("." + LOCALHOST)
                || address().filter(InetAddress::isLoopbackAddress).isPresent();
    }

    /** The port, or the one that a scheme implies if none is named. */
    int portOr(int implied) {
        return port == NO_PORT ? implied : port;
    }

    private Optional<InetAddress> address() {
        if (host.indexOf(':') < 0 && !IPV4.matcher(host).matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(InetAddress.ofLiteral(host));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
