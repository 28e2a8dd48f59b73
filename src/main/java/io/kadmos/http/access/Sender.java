package io.kadmos.http.access;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The origin of a request, as reported by a browser. Requests from other clients count as same-origin.
 *
 * @param origin the {@code Origin} header; null if absent
 * @param foreign whether the request comes from a page that this node did not serve
 */
public record Sender(@Nullable String origin, boolean foreign) {

    /** Reads the request headers. Browsers never repeat them, so repeated headers count as foreign. */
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
