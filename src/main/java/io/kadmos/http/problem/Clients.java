package io.kadmos.http.problem;

import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Objects;

/** Recognizes the clients that need a different response. Nothing here grants or denies access. Stateless. */
public final class Clients {

    private static final List<String> FETCH_METADATA = List.of("Sec-Fetch-Site", "Sec-Fetch-Mode", "Sec-Fetch-Dest",
            "Sec-Fetch-User");

    private Clients() {}

    /** Browsers send {@code Sec-Fetch-*} only over HTTPS and to loopback, so their user agent counts as well. */
    static boolean isBrowser(HttpServletRequest request) {
        return FETCH_METADATA.stream().anyMatch(name -> request.getHeader(name) != null)
                || userAgent(request).startsWith("Mozilla/");
    }

    /** Maven, or another program that embeds its resolver and keeps the resolver's default user agent. */
    static boolean isMaven(HttpServletRequest request) {
        return userAgent(request).contains("Apache-Maven/") || userAgent(request).equals("Aether");
    }

    /** Whether the client is rclone with its default user agent. */
    public static boolean isRclone(HttpServletRequest request) {
        return userAgent(request).startsWith("rclone/");
    }

    private static String userAgent(HttpServletRequest request) {
        return Objects.requireNonNullElse(request.getHeader("User-Agent"), "");
    }
}
