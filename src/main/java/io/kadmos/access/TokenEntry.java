package io.kadmos.access;

import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

import io.kadmos.format.Digests;
import io.kadmos.format.Json;

/**
 * A static token, in the tokens file or stored in the cluster.
 *
 * @param sha256 the hash of the token's text, in lower-case hexadecimal digits
 */
public record TokenEntry(String sha256, AccessToken token) {

    TokenEntry(String name, String sha256, List<AccessRule> rules, @Nullable Instant expires) {
        this(sha256, new AccessToken(AccessToken.Type.STATIC, List.of(name), null, null, rules, expires));
    }

    /** An entry that a client has sent, and what is valid in it but probably a mistake. */
    public record Parsed(TokenEntry entry, List<String> warnings) {}

    /**
     * Validates an entry whose name may be left out.
     *
     * @throws IllegalArgumentException with the line and the cause
     */
    public static Parsed parse(String name, String json) {
        return TokensFormat.parseEntry(name, json);
    }

    /** Reads {@link #toJson} back. It does not validate, so that a stricter later version locks nobody out. */
    public static TokenEntry of(Json entry) {
        List<AccessRule> rules = entry.list("rules", Json.class).stream()
                .map(rule -> new AccessRule(rule.text("prefix"), rule.list("allow", String.class).stream()
                        .map(each -> Permission.valueOf(each.toUpperCase(Locale.ROOT))).collect(Collectors.toSet())))
                .toList();
        return new TokenEntry(entry.text("name"), entry.text("sha256"), rules,
                entry.has("expires") ? Instant.parse(entry.text("expires")) : null);
    }

    public static String hashOf(String text) {
        return HexFormat.of().formatHex(Digests.of("SHA-256", text));
    }

    public String name() {
        return token.identities().getFirst();
    }

    public boolean isValidAt(Instant time) {
        return token.expires() == null || time.isBefore(token.expires());
    }

    /** The entry with the fields of the tokens file. */
    public Json toJson() {
        List<Json> rules = token.rules().stream().map(rule -> new Json().put("prefix", rule.prefix()).put("allow",
                rule.allowed().stream().sorted().map(each -> each.name().toLowerCase(Locale.ROOT)).toList())).toList();
        return new Json().put("name", name()).put("sha256", sha256).put("rules", rules).put("expires",
                token.expires() == null ? null : token.expires().toString());
    }
}
