package io.kadmos.access;

import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

import io.kadmos.access.issuer.Issuer;
import io.kadmos.access.issuer.Issuers;
import io.kadmos.format.Digests;

/**
 * An entry of {@code identities}: rules for the tokens of one issuer that have certain claims.
 *
 * @param claims each value is exact, or ends with {@code *}
 * @param session how long a session lasts; null if there are none
 */
record Identity(String name, Issuer issuer, SortedMap<String, String> claims, @Nullable Duration session,
        List<AccessRule> rules) {

    private static final int FINGERPRINT_BYTES = 12;

    boolean matches(Issuers.Verified token) {
        return issuer.equals(token.issuer())
                && claims.entrySet().stream()
                        .allMatch(each -> matches(each.getValue(), token.claims().get(each.getKey())));
    }

    private static boolean matches(String pattern, @Nullable Object claim) {
        return switch (claim) {
            case List<?> elements -> elements.stream().anyMatch(each -> matches(pattern, each));
            case String _, Long _, Boolean _ -> pattern.endsWith("*")
                    ? String.valueOf(claim).startsWith(pattern.substring(0, pattern.length() - 1))
                    : String.valueOf(claim).equals(pattern);
            case null, default -> false;
        };
    }

    /** Changes with everything that decides who matches. It is part of sessions, so all versions must agree on it. */
    String fingerprint() {
        String text = Stream.concat(Stream.of(Objects.toString(issuer.url(), ""), issuer.audience()),
                claims.entrySet().stream().flatMap(each -> Stream.of(each.getKey(), each.getValue())))
                .map(each -> each.length() + ":" + each).collect(Collectors.joining());
        return HexFormat.of().formatHex(Digests.of("SHA-256", text), 0, FINGERPRINT_BYTES);
    }
}
