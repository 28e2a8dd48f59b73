package io.kadmos.http.webdav;

import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.kadmos.dht.id.Key;
import io.kadmos.http.access.RequestAudit;
import io.kadmos.http.common.BodyRules;
import io.kadmos.http.common.KeyPath;
import io.kadmos.http.problem.ProxyPrefix;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.CopyService.Transfer;

/** Reads the headers of COPY and MOVE (RFC 4918 §10). Stateless. */
public final class Destinations {

    /** Proxies rewrite the Host header, so the host says nothing. The node never contacts it. */
    private static final Pattern URL = Pattern.compile("(?:(?i:https?)://[^/?#]*)?(/[^?#]*)");

    private Destinations() {}

    /**
     * The transfer that a request asks for.
     *
     * @throws Problem if a header is missing or invalid
     */
    public static Transfer of(HttpServletRequest request, KeyPath paths) throws IOException {
        BodyRules.refuseBody(request);
        refuseIfHeader(request);
        String overwrite = Objects.requireNonNullElse(request.getHeader("Overwrite"), "T").strip();
        if (!overwrite.matches("[TtFf]")) {
            throw Problem.invalid(Kind.BAD_REQUEST, "Overwrite", overwrite, "T or F");
        }
        var transfer = new Transfer(paths.parse(request.getRequestURI()), destination(request, paths),
                request.getMethod().equals("MOVE"), overwrite.equalsIgnoreCase("T"));
        RequestAudit.add(request, Map.of("destination", transfer.destination().text()));
        return transfer;
    }

    /** A condition must not be ignored, because the write would then be unconditional. */
    static void refuseIfHeader(HttpServletRequest request) {
        if (request.getHeader("If") != null) {
            throw new Problem(Kind.BAD_REQUEST, "the header If is not supported; use If-Match");
        }
    }

    private static Key destination(HttpServletRequest request, KeyPath paths) {
        List<String> headers = Collections.list(request.getHeaders("Destination"));
        Matcher url = URL.matcher(headers.size() == 1 ? headers.getFirst().strip() : "");
        String path = url.matches() ? url.group(1) : "";
        String proxy = ProxyPrefix.checked(request);
        String own = path.startsWith(proxy + paths.prefix()) ? path.substring(proxy.length()) : path;
        if (!own.startsWith(paths.prefix())) {
            throw Problem.invalid(Kind.BAD_REQUEST, "Destination", String.join(", ", headers), "one URL or path below "
                    + proxy + paths.prefix() + ", without a query; a proxy that removes a prefix must send "
                    + ProxyPrefix.HEADER);
        }
        return paths.parse(own);
    }
}
