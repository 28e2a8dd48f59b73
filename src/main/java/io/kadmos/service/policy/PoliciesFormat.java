package io.kadmos.service.policy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

import io.kadmos.access.YamlEntries;
import io.kadmos.access.YamlSyntax;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.UsageReport;
import io.kadmos.format.KeyNames;
import io.kadmos.format.Quantities;
import io.kadmos.problem.Problem;
import io.kadmos.service.value.TimeToLive;

/**
 * Parses the policies file. A message names the line and the cause. A prefix that probably matches no key is an error,
 * because its keys would be unprotected without any sign.
 */
final class PoliciesFormat {

    private static final Duration CACHE_TTL = Duration.ofDays(365);
    private static final long MIN_BYTES = 1L << 10;
    private static final long MAX_BYTES = 1L << 55;
    private static final int MAX_PATTERNS = 32;
    private static final int MAX_QUOTED = 80;
    private static final Pattern NOT_LITERAL = Pattern.compile("^/|^\\h|\\*|%\\p{XDigit}{2}|^[\\p{Pi}\\p{Pf}]");

    private final YamlEntries yaml = new YamlEntries(name -> " " + quoted(name));
    /** The line of each prefix so far. */
    private final Map<String, Integer> prefixes = new LinkedHashMap<>();
    private final List<Policy> policies = new ArrayList<>();

    private PoliciesFormat() {}

    static Policies parse(String text) {
        Node root = YamlSyntax.parse(text).orElseThrow(
                () -> new IllegalArgumentException("the file is empty; write \"policies: []\" for no policies"));
        try {
            return new PoliciesFormat().file(root);
        } catch (IllegalArgumentException e) {
            throw YamlSyntax.withInvisibleCharacter(text, e);
        }
    }

    private Policies file(Node root) {
        yaml.requireOnly(root, "the file", List.of("policies"));
        Node list = yaml.member(root, "policies");
        if (!(list instanceof SequenceNode entries)) {
            throw yaml.invalid(list, "policies must be a list; write [] for no policies");
        }
        entries.getValue().forEach(this::add);
        return new Policies(policies);
    }

    private void add(Node node) {
        yaml.requireOnly(node, "a policy", List.of("prefix", "cache-size", "quota", "write-once", "history",
                "default-ttl"));
        String prefix = prefix(yaml.member(node, "prefix"));
        long cache = size(node, "cache-size");
        long quota = size(node, "quota");
        List<String> except = YamlEntries.find(node, "write-once").map(this::writeOnce).orElse(null);
        Node ttl = YamlEntries.find(node, "default-ttl").orElse(null);
        Policy.History history = YamlEntries.find(node, "history").map(this::history).orElse(null);
        if (history != null && (cache > 0 || quota > 0 || except != null || ttl != null)) {
            throw yaml.invalid(node, "history cannot be combined with any other option");
        }
        if (cache > 0 && (quota > 0 || except != null)) {
            throw yaml.invalid(node, "cache-size can be combined only with default-ttl");
        }
        Duration fallback = cache > 0 ? CACHE_TTL : null;
        policies.add(new Policy(prefix, cache, quota, except, history,
                ttl == null ? fallback : duration(ttl, "default-ttl")));
    }

    private Policy.History history(Node node) {
        yaml.requireOnly(node, "history", List.of("prefix", "keep", "max-size"));
        Policy.History history = new Policy.History(prefix(yaml.member(node, "prefix")),
                duration(yaml.member(node, "keep"), "keep"), size(node, "max-size"));
        policies.add(new Policy(history.prefix(), 0, 0, null, history, null));
        return history;
    }

    private String prefix(Node node) {
        String prefix = text(node);
        if (prefix.startsWith("/") && !prefix.startsWith("/kv/")) {
            throw mustBe(node, "prefix", "without a leading slash (no policy can apply to a key such as /app/a, even"
                    + " with the prefix app/; kadmos import --strip-prefix / renames such keys)");
        }
        if (!prefix.endsWith("/") || NOT_LITERAL.matcher(prefix).find()) {
            throw mustBe(node, "prefix", "the beginning of the keys with a final slash, such as gradle/, without a"
                    + " leading /kv/, wildcards or percent-encoding");
        }
        try {
            var _ = new KeyNames(Key.MAX_BYTES).of(prefix);
        } catch (Problem problem) {
            throw mustBe(node, "prefix", "the beginning of a key, and " + problem.getMessage());
        }
        prefixes.forEach((other, line) -> {
            if (other.startsWith(prefix) || prefix.startsWith(other)) {
                throw yaml.invalid(node, "prefix " + prefix + " overlaps " + other + " in line " + line
                        + "; no prefix may contain another");
            }
        });
        prefixes.put(prefix, YamlEntries.line(node));
        if (prefixes.size() > UsageReport.MAX_PREFIXES) {
            throw yaml.invalid(node, "the file must have at most " + UsageReport.MAX_PREFIXES + " prefixes, including"
                    + " history prefixes");
        }
        return prefix;
    }

    private @Nullable List<String> writeOnce(Node node) {
        if (!(node instanceof MappingNode)) {
            return switch (text(node).toLowerCase(Locale.ROOT)) {
                case "true", "yes", "on" -> List.of();
                case "false", "no", "off" -> null;
                default -> throw mustBe(node, "write-once", "true, false, or like {except: [maven-metadata.xml*]}");
            };
        }
        yaml.requireOnly(node, "write-once", List.of("except"));
        Node except = YamlEntries.find(node, "except").orElse(null);
        if (except == null) {
            return List.of();
        }
        List<Node> patterns = except instanceof SequenceNode list ? list.getValue() : List.of(except);
        for (Node each : patterns) {
            if (text(each).isEmpty() || text(each).contains("/") || patterns.size() > MAX_PATTERNS) {
                throw mustBe(each, "except", "at most " + MAX_PATTERNS + " patterns for the part of a key after its"
                        + " last slash");
            }
        }
        return patterns.stream().map(PoliciesFormat::text).sorted().toList();
    }

    private long size(Node mapping, String name) {
        Node node = YamlEntries.find(mapping, name).orElse(null);
        return node == null
                ? 0
                : Quantities.bytes(text(node)).filter(bytes -> bytes >= MIN_BYTES && bytes <= MAX_BYTES).orElseThrow(
                        () -> mustBe(node, name, "a size between 1KB and 32PB, such as 50GB, 1.5 GiB or 500Mi"));
    }

    private Duration duration(Node node, String name) {
        return Quantities.duration(text(node))
                .filter(time -> time.compareTo(TimeToLive.MAX) <= 0 && time.toMillis() > 0)
                .orElseThrow(() -> mustBe(node, name, "a duration of at most 10 years with a unit, such as 30m, 12h,"
                        + " 90d or 2w"));
    }

    private static String text(Node node) {
        return node instanceof ScalarNode scalar ? scalar.getValue() : "";
    }

    /** Shows invisible and look-alike characters by their numbers. */
    private static String quoted(Node node) {
        return text(node).codePoints().limit(MAX_QUOTED)
                .mapToObj(each -> each >= ' ' && each <= '~' ? Character.toString(each) : "<U+%04X>".formatted(each))
                .collect(Collectors.joining("", "\"", "\""));
    }

    private IllegalArgumentException mustBe(Node node, String name, String requirement) {
        return yaml.invalid(node, "invalid value " + quoted(node) + " for " + name + ": must be " + requirement);
    }
}
