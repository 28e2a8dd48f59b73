package io.kadmos.access;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/** Reads the nodes of a tokens or policies file, with errors that name the line, the entry and the cause. */
public final class YamlEntries {

    static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
    static final String NAME_RULE = "name must be 1 to 64 letters, digits, dots, hyphens and underscores, and begin"
            + " with a letter or digit";

    /** The line in which each unique value was first seen. */
    private final Map<String, Integer> seen = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();
    private final Function<Node, String> detail;
    private String kind = "";
    /** The entry that is being parsed, as messages name it. */
    private String entry = "";

    /** Takes what an error says about the name of an unknown member. In a tokens file, that name could be a token. */
    public YamlEntries(Function<Node, String> detail) {
        this.detail = detail;
    }

    /** Parses the entries of an optional section. */
    <T> List<T> section(Node root, String name, String ofEach, int max, Function<Node, T> parser) {
        List<T> parsed = new ArrayList<>();
        kind = ofEach;
        for (Node each : find(root, name).isPresent() ? list(root, name, max) : List.<Node>of()) {
            entry = ", " + kind + " " + find(each, "name").flatMap(YamlEntries::asText)
                    .filter(NAME.asMatchPredicate()).orElse("number " + (parsed.size() + 1));
            parsed.add(parser.apply(each));
        }
        entry = "";
        return parsed;
    }

    String name(Node node) {
        String name = text(node, "name");
        if (!NAME.matcher(name).matches()) {
            throw invalid(member(node, "name"), NAME_RULE);
        }
        requireUnique(node, "name", name);
        return name;
    }

    /** A text, number or date as it is written. */
    String literal(Node node, String name) {
        if (!(node instanceof ScalarNode scalar) || scalar.getTag().equals(Tag.NULL) || scalar.getValue().isBlank()) {
            throw invalid(node, name + " must have one value, such as a text or a number");
        }
        if (YamlSyntax.INVISIBLE.matcher(scalar.getValue()).find()) {
            throw invalid(node, name + " must not contain invisible characters");
        }
        return scalar.getValue();
    }

    List<String> warnings() {
        return warnings;
    }

    void warn(Node node, String warning) {
        warnings.add(position(node) + warning);
    }

    void requireUnique(Node mapping, String name, String value) {
        Node node = member(mapping, name);
        Integer first = seen.putIfAbsent(kind + " " + name + " " + value, line(node));
        if (first != null) {
            throw invalid(node, name + " must be unique, but is also used in line " + first);
        }
    }

    /** Requires a mapping without other members. */
    public void requireOnly(Node node, String what, List<String> names) {
        if (!(node instanceof MappingNode mapping)) {
            throw invalid(node, what + " must be a mapping with " + String.join(", ", names));
        }
        for (NodeTuple each : mapping.getValue()) {
            if (asText(each.getKeyNode()).filter(names::contains).isEmpty()) {
                throw invalid(each.getKeyNode(),
                        what + " has an unknown member" + detail.apply(each.getKeyNode()) + "; it must have only "
                                + String.join(", ", names));
            }
        }
    }

    /** A list without a value is empty, because that is what remains when an operator deletes its last entry. */
    List<Node> list(Node mapping, String name, int max) {
        Node node = member(mapping, name);
        if (isEmpty(node)) {
            return List.of();
        }
        if (node instanceof SequenceNode list && list.getValue().size() <= max) {
            return list.getValue();
        }
        throw invalid(node, name + " must be a list of at most " + max + " entries, such as [a, b] or []");
    }

    String text(Node mapping, String name) {
        Node node = member(mapping, name);
        return asText(node).orElseThrow(() -> invalid(node, name + " must be text; put it in quotes"));
    }

    /** The value of a required member. */
    public Node member(Node mapping, String name) {
        return find(mapping, name).orElseThrow(() -> invalid(mapping, name + " is missing"));
    }

    /** The value of an optional member. */
    public static Optional<Node> find(Node node, String name) {
        return node instanceof MappingNode mapping
                ? mapping.getValue().stream().filter(each -> asText(each.getKeyNode()).equals(Optional.of(name)))
                        .map(NodeTuple::getValueNode).findFirst()
                : Optional.empty();
    }

    static boolean isEmpty(Node node) {
        return node.getTag().equals(Tag.NULL);
    }

    static Optional<String> asText(Node node) {
        return node instanceof ScalarNode scalar && scalar.getTag().equals(Tag.STR)
                ? Optional.of(scalar.getValue())
                : Optional.empty();
    }

    /** An error at the position of a node. */
    public IllegalArgumentException invalid(Node node, String cause) {
        return new IllegalArgumentException(position(node) + cause);
    }

    String position(Node node) {
        return "line " + line(node) + entry + ": ";
    }

    /** The line of a node, from 1. */
    public static int line(Node node) {
        return node.getStartMark().getLine() + 1;
    }
}
