package io.kadmos.access;

import java.io.StringReader;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionEndEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.reader.ReaderException;

/**
 * Parses YAML into nodes that know their line. SnakeYAML's own messages quote the text, which may contain a token, so
 * this class reports the position and the cause in its own words.
 */
public final class YamlSyntax {

    /** Characters that look like a space or like nothing, and that YAML takes for text. */
    static final Pattern INVISIBLE = Pattern.compile("[\\p{Zs}\\p{Cf}&&[^ ]]");
    private static final Pattern QUOTED_OR_COMMENT = Pattern.compile("\"[^\"]*\"|'[^']*'|(?:^| )#.*");
    private static final Pattern POSITION = Pattern.compile("line (\\d+)");
    private static final int MAX_CHARACTERS = 1 << 20;
    private static final int MAX_DEPTH = new LoaderOptions().getNestingDepthLimit() + 1;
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

    /**
     * The root of a document; empty if there is none.
     *
     * @throws IllegalArgumentException with one line
     */
    public static Optional<Node> parse(String text) {
        Optional<Mark> cycle;
        try {
            cycle = firstCycle(text);
            if (cycle.isEmpty()) {
                // Only loading finds duplicate members and unsafe tags.
                new Yaml(new SafeConstructor(options())).load(text);
                LoaderOptions merging = options();
                merging.setMergeOnCompose(true);
                return Optional.ofNullable(new Yaml(merging).compose(new StringReader(text)));
            }
        } catch (MarkedYAMLException e) {
            throw withInvisibleCharacter(text, new IllegalArgumentException(describe(e), e));
        } catch (ReaderException e) {
            long line = 1 + text.chars().limit(Math.max(0, text.indexOf(e.getCodePoint())))
                    .filter(each -> each == '\n').count();
            throw new IllegalArgumentException("line %d: invalid YAML: the character U+%04X is not allowed"
                    .formatted(line, e.getCodePoint()), e);
        } catch (YAMLException | IllegalArgumentException | ClassCastException e) {
            throw new IllegalArgumentException("invalid YAML: a value does not fit its tag, or the file has too many"
                    + " aliases, too deep a nesting or more than " + MAX_CHARACTERS + " characters", e);
        }
        throw new IllegalArgumentException(position(cycle.get())
                + "invalid YAML: an alias must not be inside the entry that its anchor names");
    }

    /** The first alias that is inside the collection that it names. SnakeYAML would merge it into itself forever. */
    private static Optional<Mark> firstCycle(String text) {
        Map<String, Integer> openAnchors = new HashMap<>(); // with their depth
        int depth = 0;
        for (Event event : new Yaml(options()).parse(new StringReader(text))) {
            switch (event) {
                case AliasEvent alias when openAnchors.containsKey(alias.getAnchor()) -> {
                    return Optional.of(alias.getStartMark());
                }
                case CollectionStartEvent start -> openAnchors.put(Objects.toString(start.getAnchor(), ""), ++depth);
                case CollectionEndEvent _ -> openAnchors.values().remove(depth--);
                case ScalarEvent scalar -> openAnchors.remove(scalar.getAnchor());
                default -> {}
            }
            if (depth > MAX_DEPTH) {
                break; // loading rejects it
            }
        }
        return Optional.empty();
    }

    /**
     * Blames a mistake on an invisible character outside quotes and comments, if the text has one. Its effect may
     * show lines later, so the original message stays as a second possibility unless it names the same line.
     */
    public static IllegalArgumentException withInvisibleCharacter(String text, IllegalArgumentException mistake) {
        List<String> lines = text.lines().toList();
        for (int line = 1; line <= lines.size(); line++) {
            Matcher found = INVISIBLE.matcher(
                    QUOTED_OR_COMMENT.matcher(lines.get(line - 1))
                            .replaceAll(each -> " ".repeat(each.group().length())));
            if (found.find()) {
                int character = found.group().codePointAt(0);
                Matcher position = POSITION.matcher(String.valueOf(mistake.getMessage()));
                boolean isThere = position.lookingAt() && Integer.parseInt(position.group(1)) == line;
                return new IllegalArgumentException(
                        "line %d, column %d: replace the %s (U+%04X) with a space or nothing%s"
                                .formatted(line, found.start() + 1,
                                        Character.getName(character).toLowerCase(Locale.ROOT),
                                        character, isThere ? "" : "; it probably causes this: " + mistake.getMessage()),
                        mistake);
            }
        }
        return mistake;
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
        return (mark == null ? "" : position(mark))
                + "invalid YAML" + CAUSES.stream().filter(each -> message.contains(each.phrase())).findFirst()
                        .map(each -> ": " + each.meaning()).orElse("");
    }

    private static String position(Mark mark) {
        return "line " + (mark.getLine() + 1) + ", column " + (mark.getColumn() + 1) + ": ";
    }
}
