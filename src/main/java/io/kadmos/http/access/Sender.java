package io.kadmos.http.access;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a browser says about the page in whose name it sends a request. Other clients say nothing, and count as no page.
 *
 * @param origin the header {@code Origin}; null if there is none
 * @param foreign whether the page is not one that this node has served
 */
public record Sender(@Nullable String origin, boolean foreign) {

    /** Reads the headers of a request. Whatever is there more than once is of no browser, and foreign. */
    public static Sender of(HttpServletRequest request) {
        List<String> origins = Collections.list(request.getHeaders("Origin"));
        List<String> sites = Collections.list(request.getHeaders("Sec-Fetch-Site"));
        String origin = origins.isEmpty() ? null : origins.getFirst();
        if (origins.size() > 1 || sites.size() > 1) {
            return new Sender(origin, true);
        }
        return new Sender(origin, isForeign(origin, sites.isEmpty() ? "" : sites.getFirst(), request));
    }

    /**
     * {@code Sec-Fetch-Site} decides where it is sent, that is over HTTPS and to this machine: no script can set it,
     * and a proxy that changes {@code Host} does not touch it. A value that is not known is to be ignored (Fetch
     * Metadata §2.4).
     */
    private static boolean isForeign(@Nullable String origin, String site, HttpServletRequest request) {
        return switch (site.strip().toLowerCase(Locale.ROOT)) {
            case "same-origin" -> false;
            case "same-site", "cross-site" -> true;
            default -> origin != null && !isOwn(origin, request);
        };
    }

    /** The host that the client asked, or the one that a trusted proxy says it was asked for. */
    private static boolean isOwn(String origin, HttpServletRequest request) {
        Optional<Origin> page = Origin.parse(origin);
        String host = request.getHeader("Host");
        return Stream.of(host == null ? "" : host, request.getServerName() + ":" + request.getServerPort())
                .map(Authority::parse).flatMap(Optional::stream)
                .anyMatch(each -> page.filter(known -> known.isOf(each)).isPresent());
    }
}
