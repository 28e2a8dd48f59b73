package io.kadmos.http.access;

import jakarta.servlet.http.HttpServletRequest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * Extracts the token from the Authorization header: a bearer token (RFC 6750), or the password of Basic authentication
 * (RFC 7617), whose user name is ignored. Stateless.
 */
final class Credentials {

    /** The characters of RFC 6750 §2.1. The limit exceeds any useful token, and keeps hashing cheap. */
    private static final String TOKEN = "([A-Za-z0-9._~+/-]{1,512}=*)";
    private static final Pattern BEARER = Pattern.compile("(?i:Bearer) +" + TOKEN + " *");
    private static final Pattern BASIC = Pattern.compile("(?i:Basic) +([^ ]+) *");
    private static final Pattern USER_AND_PASSWORD = Pattern.compile("[^:]*:" + TOKEN);

    private Credentials() {}

    /** The token of a request. @throws Problem if there is none */
    static String token(HttpServletRequest request) {
        List<String> headers = Collections.list(request.getHeaders("Authorization"));
        if (headers.isEmpty()) {
            throw unauthenticated("the request must have the header \"Authorization: Bearer <token>\", or the token as"
                    + " the password of Basic authentication");
        }
        String header = headers.size() == 1 ? headers.getFirst() : "";
        return group(BEARER, header)
                .or(() -> group(BASIC, header).flatMap(Credentials::decode)
                        .flatMap(pair -> group(USER_AND_PASSWORD, pair)))
                .orElseThrow(() -> unauthenticated("the request must have exactly one Authorization header: \"Bearer"
                        + " <token>\", or Basic with the token as the password"));
    }

    private static Optional<String> group(Pattern pattern, String text) {
        Matcher matcher = pattern.matcher(text);
        return matcher.matches() ? Optional.of(matcher.group(1)) : Optional.empty();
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
