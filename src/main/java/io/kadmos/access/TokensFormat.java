package io.kadmos.access;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.yaml.snakeyaml.nodes.Node;

import io.kadmos.access.issuer.Issuer;
import io.kadmos.dht.id.Key;
import io.kadmos.format.Timestamps;

/**
 * Parses the tokens file, which docs/reference/security.md describes. An unknown field is an error. A
 * message quotes nothing but an entry's name, because an operator may have put a token where its hash belongs.
 */
final class TokensFormat {

    private static final int MAX_RULES = 64;
    private static final int SHA256_DIGITS = 64;

    private static final Pattern SHA256 = Pattern.compile("[0-9a-fA-F]{64}");
    private static final Pattern ESCAPE = Pattern.compile("\\\\.");
    private static final List<String> TOKEN_FIELDS = List.of("name", "sha256", "rules", "expires");
    /** The API adds these to an entry. It ignores them in a request, so that a client can send an entry back. */
    private static final List<String> REPORTED_FIELDS = List.of("source", "createdBy", "createdAt", "warnings");

    private final YamlEntries yaml = new YamlEntries(_ -> "");

    private TokensFormat() {}

    static AccessTokens parse(String yaml) {
        Node root = YamlSyntax.parse(yaml)
                .orElseThrow(
                        () -> new IllegalArgumentException("the file is empty; write \"tokens: []\" for no tokens"));
        try {
            return new TokensFormat().file(root);
        } catch (IllegalArgumentException e) {
            throw YamlSyntax.withInvisibleCharacter(yaml, e);
        }
    }

    /** JSON is YAML, except for tabs and escaped slashes, and the YAML parser knows the line of each value. */
    static TokenEntry.Parsed parseEntry(String name, String json) {
        String text = ESCAPE.matcher(json.replace('\t', ' '))
                .replaceAll(each -> each.group().endsWith("/") ? "/" : "$0");
        Node root = YamlSyntax.parse(text).orElseThrow(() -> new IllegalArgumentException(
                "the body is empty; it must be a JSON object with sha256 and rules"));
        if (!YamlEntries.NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(YamlEntries.NAME_RULE);
        }
        TokensFormat format = new TokensFormat();
        format.yaml.requireOnly(root, "a token",
                Stream.concat(TOKEN_FIELDS.stream(), REPORTED_FIELDS.stream()).toList());
        if (YamlEntries.find(root, "name").isPresent() && !format.yaml.name(root).equals(name)) {
            throw format.yaml.invalid(format.yaml.member(root, "name"), "name must be the name in the path");
        }
        return new TokenEntry.Parsed(format.token(root, name), format.yaml.warnings());
    }

    private AccessTokens file(Node root) {
        List<String> sections = List.of("tokens", "issuers", "identities", "anonymous");
        yaml.requireOnly(root, "the file", sections);
        if (sections.stream().allMatch(each -> YamlEntries.find(root, each).isEmpty())) {
            throw yaml.invalid(root, "tokens is missing");
        }
        var tokens = yaml.section(root, "tokens", "token", AccessTokens.MAX_TOKENS, this::tokenOfFile);
        IdentitiesFormat format = new IdentitiesFormat(yaml, this::rules);
        List<Issuer> issuers = format.issuers(root);
        List<Identity> identities = format.identities(root, issuers);
        List<AccessRule> anonymous = YamlEntries.find(root, "anonymous").filter(node -> !YamlEntries.isEmpty(node))
                .map(this::anonymous).orElse(List.of());
        return new AccessTokens(tokens, issuers, identities, anonymous, yaml.warnings(), YamlHash.of(root));
    }

    private List<AccessRule> anonymous(Node node) {
        yaml.requireOnly(node, "anonymous", List.of("read"));
        List<AccessRule> rules = yaml.list(node, "read", MAX_RULES).stream()
                .map(each -> new AccessRule(prefix(each), Set.of(Permission.READ))).toList();
        if (rules.stream().anyMatch(rule -> rule.prefix().isEmpty())) {
            yaml.warn(node, "the anonymous prefix \"\" lets anyone read every key");
        }
        return rules;
    }

    private TokenEntry tokenOfFile(Node node) {
        yaml.requireOnly(node, "a token", TOKEN_FIELDS);
        String name = yaml.name(node);
        if (YamlEntries.find(node, "sha256").filter(hash -> !YamlEntries.isEmpty(hash)).isEmpty()) {
            throw yaml.invalid(node, "sha256 is missing; to revoke a token, remove its whole entry");
        }
        return token(node, name);
    }

    private TokenEntry token(Node node, String name) {
        String sha256 = yaml.text(node, "sha256");
        if (!SHA256.matcher(sha256).matches()) {
            throw yaml.invalid(yaml.member(node, "sha256"), "sha256 must be 64 hexadecimal digits, but has "
                    + (sha256.length() == SHA256_DIGITS ? "other" : sha256.length()) + " characters");
        }
        yaml.requireUnique(node, "sha256", sha256.toLowerCase(Locale.ROOT));
        return new TokenEntry(name, sha256.toLowerCase(Locale.ROOT), rules(node),
                YamlEntries.find(node, "expires").map(this::expiry).orElse(null));
    }

    private Instant expiry(Node node) {
        return Timestamps.parseTimeOrDate(yaml.literal(node, "expires")).orElseThrow(() -> yaml.invalid(node,
                "expires must be a date such as 2027-06-30, or a time with its zone such as 2027-06-30T12:00:00Z"));
    }

    private List<AccessRule> rules(Node entry) {
        return yaml.list(entry, "rules", MAX_RULES).stream().map(this::rule).toList();
    }

    private AccessRule rule(Node node) {
        yaml.requireOnly(node, "a rule", List.of("prefix", "allow"));
        String prefix = prefix(yaml.member(node, "prefix"));
        Set<Permission> allowed = new HashSet<>();
        for (Node each : yaml.list(node, "allow", Permission.values().length)) {
            allowed.add(Stream.of(Permission.values())
                    .filter(right -> YamlEntries.asText(each)
                            .equals(Optional.of(right.name().toLowerCase(Locale.ROOT))))
                    .findFirst()
                    .orElseThrow(() -> yaml.invalid(each,
                            "allow must contain only read, write, delete, monitor, backup and admin")));
        }
        try {
            return new AccessRule(prefix, allowed);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(yaml.position(node) + e.getMessage(), e);
        }
    }

    private String prefix(Node node) {
        if (YamlEntries.isEmpty(node)) {
            throw yaml.invalid(node, "prefix has no value; write \"\" for all keys");
        }
        String prefix = YamlEntries.asText(node)
                .orElseThrow(() -> yaml.invalid(node, "prefix must be text; put it in quotes"));
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(prefix) || prefix.length() > Key.MAX_BYTES) {
            throw yaml.invalid(node, "prefix must be valid Unicode of at most " + Key.MAX_BYTES + " characters");
        }
        if (prefix.startsWith("/kv/")) {
            throw yaml.invalid(node, "prefix must not begin with /kv/: it is compared with the key, not with the path");
        }
        PrefixMistakes.of(prefix).forEach(warning -> yaml.warn(node, warning));
        return prefix;
    }
}
