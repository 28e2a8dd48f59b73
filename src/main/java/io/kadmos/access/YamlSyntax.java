package io.kadmos.access;

import java.io.StringReader;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.reader.ReaderException;

/**
 * Parses YAML into nodes that know their line. SnakeYAML's own messages quote the text, which may contain a token, so
 * this class reports the position and the cause in its own words.
 */
public final class YamlSyntax {

    private static final int MAX_CHARACTERS = 1 << 20;
    private static final List<Cause> CAUSES = List.of(
            new Cause("(TAB)", "indentation must use spaces, not tabs"),
            new Cause("duplicate key", "a member appears twice"),
            new Cause("alias", "a value that begins with * must be in quotes, or name an anchor"),
            new Cause("quoted scalar", "a quote is not closed, or contains an invalid escape"),
            new Cause("flow", "a bracket or brace is not closed, or a comma is missing"),
            new Cause("single document", "the file must contain a single document"),
            new Cause("cannot start any token", "a value that begins with this character must be in quotes"),
            new Cause("simple key", "a colon and a space must follow the name of a member"),
            new Cause("block", "the indentation is inconsistent"),
            new Cause("not allowed here", "the indentation is inconsistent, or a value with a colon lacks quotes"));

    /** A phrase in a message of SnakeYAML, and what it means to an operator. */
    private record Cause(String phrase, String meaning) {}

    private YamlSyntax() {}

    /** The root of a document; empty if there is none. @throws IllegalArgumentException with one line */
    public static Optional<Node> parse(String text) {
        try {
            // Only loading finds duplicate members and unsafe tags.
            new Yaml(new SafeConstructor(options())).load(text);
            LoaderOptions merging = options();
            merging.setMergeOnCompose(true);
            return Optional.ofNullable(new Yaml(merging).compose(new StringReader(text)));
        } catch (MarkedYAMLException e) {
            throw new IllegalArgumentException(describe(e), e);
        } catch (ReaderException e) {
            long line = 1 + text.chars().limit(Math.max(0, text.indexOf(e.getCodePoint())))
                    .filter(each -> each == '\n').count();
            throw new IllegalArgumentException("line %d: invalid YAML: the character U+%04X is not allowed"
                    .formatted(line, e.getCodePoint()), e);
        } catch (YAMLException | IllegalArgumentException | ClassCastException e) {
            throw new IllegalArgumentException("invalid YAML: a value does not fit its tag, or the file has too many"
                    + " aliases, too deep a nesting or more than " + MAX_CHARACTERS + " characters", e);
        }
    }

    private static LoaderOptions options() {
        LoaderOptions options = new LoaderOptions();
        options.setAllowDuplicateKeys(false);
        options.setCodePointLimit(MAX_CHARACTERS);
        return options;
    }

    /** An unclosed quote is noticed at the end of the file, so its beginning is the useful position. */
    private static String describe(MarkedYAMLException failure) {
        String context = Objects.toString(failure.getContext(), "");
        String message = context + " " + failure.getProblem();
        Mark mark = context.contains("quoted scalar") || context.contains("simple key")
                ? failure.getContextMark()
                : failure.getProblemMark();
        return (mark == null ? "" : "line " + (mark.getLine() + 1) + ", column " + (mark.getColumn() + 1) + ": ")
                + "invalid YAML" + CAUSES.stream().filter(each -> message.contains(each.phrase())).findFirst()
                        .map(each -> ": " + each.meaning()).orElse("");
    }
}
