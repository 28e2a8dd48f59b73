package io.kadmos.access;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Bytes;

/**
 * Parses the tokens file: YAML, a list {@code tokens} of {@code name}, {@code sha256} (64 hexadecimal digits) and
 * {@code rules}, each with a {@code prefix} and a list {@code allow}. Any other member is an error. A message names the
 * line, the token and the cause. It quotes nothing but a token's name, because an operator may have put the token
 * itself where its hash belongs.
 */
final class TokensFormat {

    private static final Logger LOG = LoggerFactory.getLogger(TokensFormat.class);
    private static final int MAX_RULES = 64;
    private static final int SHA256_DIGITS = 64;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
    private static final Pattern SHA256 = Pattern.compile("[0-9a-fA-F]{64}");
    private static final Pattern PERCENT_ENCODED = Pattern.compile("%[0-9a-fA-F]{2}");

    /** The line in which each name and each hash was first seen. */
    private final Map<String, Integer> seen = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();
    /** The token that is being parsed, as messages name it. */
    private String token = "";

    private TokensFormat() {}

    /** Also logs a warning for each prefix that is valid but probably matches no key. */
    static AccessTokens parse(String yaml) {
        Node root = YamlSyntax.parse(yaml)
                .orElseThrow(() -> new IllegalArgumentException("the file is empty; it must have a list \"tokens\""));
        TokensFormat format = new TokensFormat();
        format.requireOnly(root, "the file", List.of("tokens"));
        List<AccessToken> tokens = new ArrayList<>();
        for (Node each : format.list(root, "tokens", AccessTokens.MAX_TOKENS)) {
            tokens.add(format.token(each, tokens.size() + 1));
        }
        format.warnings.forEach(each -> LOG.warn("tokens file, {}", each));
        return new AccessTokens(tokens);
    }

    private AccessToken token(Node node, int number) {
        token = ", token " + find(node, "name").flatMap(TokensFormat::asText).filter(NAME.asMatchPredicate())
                .orElse("number " + number);
        requireOnly(node, "a token", List.of("name", "sha256", "rules"));
        String name = text(node, "name");
        if (!NAME.matcher(name).matches()) {
            throw invalid(member(node, "name"), "name must be 1 to 64 letters, digits, dots, hyphens and underscores,"
                    + " and begin with a letter or digit");
        }
        String sha256 = text(node, "sha256");
        if (!SHA256.matcher(sha256).matches()) {
            throw invalid(member(node, "sha256"), "sha256 must be 64 hexadecimal digits, but has "
                    + (sha256.length() == SHA256_DIGITS ? "other" : sha256.length()) + " characters");
        }
        requireUnique(node, "name", name);
        requireUnique(node, "sha256", sha256.toLowerCase(Locale.ROOT));
        List<AccessRule> rules = list(node, "rules", MAX_RULES).stream().map(this::rule).toList();
        return new AccessToken(name, Bytes.wrap(HexFormat.of().parseHex(sha256)), rules);
    }

    private AccessRule rule(Node node) {
        requireOnly(node, "a rule", List.of("prefix", "allow"));
        String prefix = prefix(node);
        Set<Permission> allowed = new HashSet<>();
        for (Node each : list(node, "allow", Permission.values().length)) {
            allowed.add(Stream.of(Permission.values())
                    .filter(right -> asText(each).equals(Optional.of(right.name().toLowerCase(Locale.ROOT))))
                    .findFirst()
                    .orElseThrow(() -> invalid(each,
                            "allow must contain only read, write, delete, backup and admin")));
        }
        try {
            return new AccessRule(prefix, allowed);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(position(node) + e.getMessage(), e);
        }
    }

    private String prefix(Node rule) {
        Node node = member(rule, "prefix");
        if (node.getTag().equals(Tag.NULL)) {
            throw invalid(node, "prefix has no value; write \"\" for all keys");
        }
        String prefix = text(rule, "prefix");
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(prefix) || prefix.length() > Key.MAX_BYTES) {
            throw invalid(node, "prefix must be valid Unicode of at most " + Key.MAX_BYTES + " characters");
        }
        if (prefix.startsWith("/kv/")) {
            throw invalid(node, "prefix must not begin with /kv/: it is compared with the key, not with the path");
        }
        warnIf(prefix.startsWith("/"), node,
                "prefix begins with a slash, but the key of /kv/carts/1 is carts/1; remove the slash");
        warnIf(prefix.contains("*"), node,
                "* is not a wildcard in a prefix; write carts/ for all keys below carts/, and \"\" for all keys");
        warnIf(PERCENT_ENCODED.matcher(prefix).find(), node,
                "prefix is not percent-decoded; write the characters of the key itself");
        warnIf(!prefix.strip().equals(prefix), node, "prefix begins or ends with white space, which keys must match");
        return prefix;
    }

    private void warnIf(boolean condition, Node node, String warning) {
        if (condition) {
            warnings.add(position(node) + warning);
        }
    }

    private void requireUnique(Node mapping, String name, String value) {
        Node node = member(mapping, name);
        Integer first = seen.putIfAbsent(name + " " + value, line(node));
        if (first != null) {
            throw invalid(node, name + " must be unique, but is also used in line " + first);
        }
    }

    private void requireOnly(Node node, String what, List<String> names) {
        if (!(node instanceof MappingNode mapping)) {
            throw invalid(node, what + " must be a mapping with " + String.join(", ", names));
        }
        for (NodeTuple each : mapping.getValue()) {
            if (asText(each.getKeyNode()).filter(names::contains).isEmpty()) {
                throw invalid(each.getKeyNode(),
                        what + " has an unknown member; it must have only " + String.join(", ", names));
            }
        }
    }

    private List<Node> list(Node mapping, String name, int max) {
        Node node = member(mapping, name);
        if (node instanceof SequenceNode list && list.getValue().size() <= max) {
            return list.getValue();
        }
        throw invalid(node, name + " must be a list of at most " + max + " entries, such as [a, b] or []");
    }

    private String text(Node mapping, String name) {
        Node node = member(mapping, name);
        return asText(node).orElseThrow(() -> invalid(node, name + " must be text; put it in quotes"));
    }

    private Node member(Node mapping, String name) {
        return find(mapping, name).orElseThrow(() -> invalid(mapping, name + " is missing"));
    }

    private static Optional<Node> find(Node node, String name) {
        return node instanceof MappingNode mapping
                ? mapping.getValue().stream().filter(each -> asText(each.getKeyNode()).equals(Optional.of(name)))
                        .map(NodeTuple::getValueNode).findFirst()
                : Optional.empty();
    }

    private static Optional<String> asText(Node node) {
        return node instanceof ScalarNode scalar && scalar.getTag().equals(Tag.STR)
                ? Optional.of(scalar.getValue())
                : Optional.empty();
    }

    private IllegalArgumentException invalid(Node node, String cause) {
        return new IllegalArgumentException(position(node) + cause);
    }

    private String position(Node node) {
        return "line " + line(node) + token + ": ";
    }

    private static int line(Node node) {
        return node.getStartMark().getLine() + 1;
    }
}
