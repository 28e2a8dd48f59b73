package io.kadmos.cli.sync;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;

import io.kadmos.cli.common.Failure;

/**
 * The patterns of {@code --exclude}, with the rules of {@code .gitignore}. The JDK's globs match only paths, and a key
 * need not be a valid path.
 */
final class Exclusion implements Predicate<String> {

    private static final String CLASS = "\\[:(?:alnum|alpha|blank|cntrl|digit|graph|lower|print|punct|space|upper"
            + "|xdigit):]";
    /** Two asterisks cross slashes only as a whole segment. The first member of a set may be a closing bracket. */
    private static final Pattern TOKEN = Pattern.compile("(?s)(?<folders>(?<![^/])\\*{2,}/)|\\*+"
            + "|\\[(?<not>[!^]?+)(?<set>]?+(?:" + CLASS + "|\\\\.|[^]\\\\])*+)]|\\\\?.");
    private static final Pattern MEMBER = Pattern
            .compile("(?s)(?<class>" + CLASS + ")|\\\\?(?<first>.)(?:-\\\\?(?<last>.))?");

    private final List<Rule> rules;

    private record Rule(Pattern path, boolean isOnlyForFolders) {}

    /**
     * Parses the patterns.
     *
     * @throws Failure if one is invalid
     */
    Exclusion(List<String> patterns) {
        this.rules = patterns.stream().map(Exclusion::parse).toList();
    }

    /** Whether a pattern matches a name, or a folder above it. The name of a folder ends with a slash. */
    @Override
    public boolean test(String name) {
        return Names.foldersAbove(name).anyMatch(folder -> matches(folder, true))
                || (!name.endsWith("/") && matches(name, false));
    }

    private boolean matches(String path, boolean isFolder) {
        return rules.stream()
                .anyMatch(rule -> (isFolder || !rule.isOnlyForFolders) && rule.path.matcher(path).matches());
    }

    private static Rule parse(String glob) {
        if (glob.startsWith("!")) {
            throw Failure.usage("--exclude has no negation, so a pattern must not start with \"!\"");
        }
        String trimmed = glob.replaceAll("(\\\\.)| +\\z", "$1");
        String inner = trimmed.replaceFirst("/\\z", "");
        StringBuilder regex = new StringBuilder(inner.contains("/") ? "" : "(.*/)?");
        try {
            for (Matcher token = TOKEN.matcher(inner.replaceFirst("^\\.?/", "")); token.find();) {
                regex.append(translate(token));
            }
            return new Rule(Pattern.compile(regex.toString(), Pattern.DOTALL), trimmed.endsWith("/"));
        } catch (PatternSyntaxException e) {
            throw Failure.usage("--exclude must be a valid pattern, not \"" + glob + "\": " + e.getDescription());
        }
    }

    /** A final {@code **} needs no case of its own, because a folder that matches excludes all below it. */
    private static String translate(Matcher token) {
        if (token.group("folders") != null) {
            return "(.*/)?";
        }
        if (token.group("set") != null) {
            return MEMBER.matcher(token.group("set")).results()
                    .map(member -> member.group("class") != null
                            ? characterClass(member.group("class"))
                            : literal(member.group("first"))
                                    + (member.group("last") == null ? "" : "-" + literal(member.group("last"))))
                    .collect(Collectors.joining("", token.group("not").isEmpty() ? "(?!/)[" : "(?!/)[^", "]"));
        }
        return switch (token.group()) {
            case "?" -> "[^/]";
            case "[", "\\" -> throw new PatternSyntaxException("an unclosed [ or a final \\ must be escaped with \\",
                    token.group(), 0);
            case String text -> text.startsWith("*") ? "[^/]*" : literal(text.replaceFirst("^\\\\", ""));
        };
    }

    private static String characterClass(String posix) {
        String name = posix.substring("[:".length(), posix.length() - ":]".length());
        return "\\p{" + (name.equals("xdigit") ? "XDigit" : Character.toUpperCase(name.charAt(0)) + name.substring(1))
                + "}";
    }

    private static String literal(String character) {
        return "\\x{" + Integer.toHexString(character.codePointAt(0)) + "}";
    }
}
