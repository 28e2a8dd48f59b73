package io.kadmos.access;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.Tag;

import io.kadmos.access.issuer.Issuer;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Bytes;

/**
 * Parses the tokens file, which docs/security.md and docs/identities.md describe. An unknown member is an error. A
 * message quotes nothing but an entry's name, because an operator may have put a token where its hash belongs.
 */
final class TokensFormat {

    private static final Logger LOG = LoggerFactory.getLogger(TokensFormat.class);
    private static final int MAX_RULES = 64;
    private static final int SHA256_DIGITS = 64;

    private static final Pattern SHA256 = Pattern.compile("[0-9a-fA-F]{64}");
    private static final Pattern PERCENT_ENCODED = Pattern.compile("%[0-9a-fA-F]{2}");

    private final YamlEntries yaml = new YamlEntries();

    private TokensFormat() {}

    /** Also logs a warning for each prefix that is valid but probably matches no key. */
    static AccessTokens parse(String yaml) {
        Node root = YamlSyntax.parse(yaml)
                .orElseThrow(() -> new IllegalArgumentException("the file is empty; it must have a list \"tokens\""));
        try {
            return new TokensFormat().file(root);
        } catch (IllegalArgumentException e) {
            throw YamlSyntax.withInvisibleCharacter(yaml, e);
        }
    }

    private AccessTokens file(Node root) {
        List<String> sections = List.of("tokens", "issuers", "identities", "anonymous");
        yaml.requireOnly(root, "the file", sections);
        if (sections.stream().allMatch(each -> YamlEntries.find(root, each).isEmpty())) {
            throw yaml.invalid(root, "tokens is missing");
        }
        var tokens = yaml.section(root, "tokens", "token", AccessTokens.MAX_TOKENS, this::token);
        IdentitiesFormat format = new IdentitiesFormat(yaml, this::rules);
        List<Issuer> issuers = format.issuers(root);
        AccessTokens file = new AccessTokens(tokens, issuers, format.identities(root, issuers),
                YamlEntries.find(root, "anonymous").map(this::anonymous).orElse(List.of()));
        yaml.warnings().forEach(each -> LOG.warn("tokens file, {}", each));
        return file;
    }

    private List<AccessRule> anonymous(Node node) {
        yaml.requireOnly(node, "anonymous", List.of("read"));
        List<AccessRule> rules = yaml.list(node, "read", MAX_RULES).stream()
                .map(each -> new AccessRule(prefix(each), Set.of(Permission.READ))).toList();
        yaml.warnIf(rules.stream().anyMatch(rule -> rule.prefix().isEmpty()), node,
                "the anonymous prefix \"\" lets anyone read every key");
        return rules;
    }

    private AccessTokens.Hashed token(Node node) {
        yaml.requireOnly(node, "a token", List.of("name", "sha256", "rules", "expires"));
        String name = yaml.name(node);
        String sha256 = yaml.text(node, "sha256");
        if (!SHA256.matcher(sha256).matches()) {
            throw yaml.invalid(yaml.member(node, "sha256"), "sha256 must be 64 hexadecimal digits, but has "
                    + (sha256.length() == SHA256_DIGITS ? "other" : sha256.length()) + " characters");
        }
        yaml.requireUnique(node, "sha256", sha256.toLowerCase(Locale.ROOT));
        return new AccessTokens.Hashed(Bytes.wrap(HexFormat.of().parseHex(sha256)),
                new AccessToken(AccessToken.Type.STATIC, List.of(name), null, null, rules(node),
                        YamlEntries.find(node, "expires").map(this::expiry).orElse(null)));
    }

    private Instant expiry(Node node) {
        String text = yaml.literal(node, "expires");
        try {
            return OffsetDateTime.parse(text.contains("T") ? text : text + "T00:00Z").toInstant();
        } catch (DateTimeParseException _) {
            throw yaml.invalid(node, "expires must be a date such as 2027-06-30, or a time with its zone such as"
                    + " 2027-06-30T12:00:00Z");
        }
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
                            "allow must contain only read, write, delete, backup and admin")));
        }
        try {
            return new AccessRule(prefix, allowed);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(yaml.position(node) + e.getMessage(), e);
        }
    }

    private String prefix(Node node) {
        if (node.getTag().equals(Tag.NULL)) {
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
        yaml.warnIf(prefix.startsWith("/"), node,
                "prefix begins with a slash, but the key of /kv/carts/1 is carts/1; remove the slash");
        yaml.warnIf(prefix.contains("*"), node,
                "* is not a wildcard in a prefix; write carts/ for all keys below carts/, and \"\" for all keys");
        yaml.warnIf(PERCENT_ENCODED.matcher(prefix).find(), node,
                "prefix is not percent-decoded; write the characters of the key itself");
        yaml.warnIf(!prefix.strip().equals(prefix), node,
                "prefix begins or ends with white space, which keys must match");
        yaml.warnIf(YamlSyntax.INVISIBLE.matcher(prefix).find(), node,
                "prefix has a no-break space or another invisible character, which keys must match");
        return prefix;
    }
}
