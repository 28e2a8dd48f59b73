package io.kadmos.http.access;

import jakarta.servlet.http.HttpServletRequest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * Extracts the token from the Authorization header: a bearer token (RFC 6750), or the password of Basic authentication
 * (RFC 7617), whose user name is ignored. Stateless.
 */
final class AuthorizationHeader {

    /** The characters of RFC 6750 §2.1. */
    private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9._~+/-]+=*");
    /** The characters of a longer token, a JWT, are checked when it is verified, and not on every request. */
    private static final int MAX_CHECKED_CHARACTERS = 256;

    private AuthorizationHeader() {}

    /**
     * The token of a request.
     *
     * @throws Problem if there is none
     */
    static String token(HttpServletRequest request) {
        List<String> headers = Collections.list(request.getHeaders("Authorization"));
        if (headers.isEmpty()) {
            throw unauthenticated("the request must have the header \"Authorization: Bearer <token>\", or the token as"
                    + " the password of Basic authentication");
        }
        String header = headers.size() == 1 ? headers.getFirst() : "";
        return after("Bearer ", header)
                .or(() -> after("Basic ", header).flatMap(AuthorizationHeader::decode)
                        .filter(pair -> pair.contains(":"))
                        .map(pair -> pair.substring(pair.indexOf(':') + 1)))
                .filter(token -> token.length() > MAX_CHECKED_CHARACTERS || TOKEN.matcher(token).matches())
                .orElseThrow(() -> unauthenticated("the request must have exactly one Authorization header: \"Bearer"
                        + " <token>\", or Basic with the token as the password"));
    }

    private static Optional<String> after(String scheme, String header) {
        return header.regionMatches(true, 0, scheme, 0, scheme.length())
                ? Optional.of(header.substring(scheme.length()).strip())
                : Optional.empty();
    }

    private static Optional<String> decode(String base64) {
        try {
            return Optional.of(new String(Base64.getDecoder().decode(base64), StandardCharsets.ISO_8859_1));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** A 401 with a Bearer challenge. The problem writer adds the Basic challenge, which depends on the client. */
    private static Problem unauthenticated(String detail) {
        return new Problem(Kind.UNAUTHENTICATED, detail).withHeader("WWW-Authenticate", "Bearer");
    }
}
