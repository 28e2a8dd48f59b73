package io.kadmos.cli.common;

import static java.util.Map.entry;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import picocli.CommandLine;

import io.kadmos.platform.files.WorkingDirectory;

/** Checks the arguments before they are parsed. */
public final class Arguments {

    /** The names that other tools use for the commands. */
    private static final Map<String, String> SYNONYMS = Map.ofEntries(entry("ls", "list"), entry("keys", "list"),
            entry("rm", "delete"), entry("del", "delete"), entry("set", "put"), entry("cat", "get"),
            entry("export", "backup"), entry("health", "status"), entry("start", "serve"), entry("server", "serve"),
            entry("run", "serve"));

    private Arguments() {}

    /** Java replaces bytes that it cannot decode before the program sees them, which would store other data. */
    public static void requireDecoded(List<String> arguments) {
        if (arguments.stream().anyMatch(each -> each.indexOf('\uFFFD') >= 0)) {
            throw Failure.usage("arguments must be valid UTF-8 without U+FFFD; set LC_ALL=C.UTF-8, or pass a binary"
                    + " value on standard input");
        }
    }

    /**
     * The path that an argument names.
     *
     * @throws Failure if it is invalid, or would not be the intended one
     */
    public static Path path(String argument) {
        try {
            Path path = Path.of(argument);
            if (argument.matches("(?s)[A-Za-z][A-Za-z0-9+.-]+://.*")) {
                throw Failure.usage("\"" + argument + "\" must be a local path, and not a URL");
            }
            if (!argument.equals("-")) {
                requireUsable(path);
            }
            return path;
        } catch (InvalidPathException e) {
            throw Failure.usage("a path must be valid: " + e.getMessage());
        }
    }

    /** Refuses a relative path if Java would resolve it against another directory than the working directory. */
    public static void requireUsable(Path path) {
        WorkingDirectory.problemWith(path).ifPresent(problem -> {
            throw Failure.usage(problem);
        });
    }

    /** On Windows, Java passes a question mark for each character that the system's code page lacks. */
    public static boolean mayHaveLostCharacters(List<String> arguments, Properties system) {
        return system.getProperty("os.name", "").startsWith("Windows")
                && !"UTF-8".equals(system.getProperty("sun.jnu.encoding"))
                && arguments.stream().anyMatch(each -> each.contains("?"));
    }

    /**
     * Turns {@code help token add} into {@code token add --help}. It drops whatever is no command, so that the help
     * always succeeds, and no command can run.
     */
    public static List<String> withHelpAsOption(List<String> arguments, CommandLine parser, Terminal terminal) {
        if (arguments.isEmpty() || !arguments.getFirst().equals("help")) {
            return arguments;
        }
        List<String> known = new ArrayList<>();
        Map<String, CommandLine> commands = parser.getSubcommands();
        for (String word : arguments.stream().dropWhile("help"::equals).toList()) {
            CommandLine command = commands.get(word);
            if (command == null) {
                if (!commands.isEmpty() && !word.startsWith("-")) {
                    terminal.warn("unknown command \"" + word + "\"");
                }
                break;
            }
            known.add(word);
            commands = command.getSubcommands();
        }
        known.add("--help");
        return known;
    }

    /** Rejects a first argument that is neither a command nor a request for help. */
    public static void requireCommand(List<String> arguments, Set<String> commands) {
        String first = arguments.isEmpty() ? "--help" : arguments.getFirst();
        if (commands.contains(first) || first.equals("--help") || first.equals("-h")) {
            return;
        }
        if (first.startsWith("-")) {
            throw Failure.usage("the command must be the first argument, before " + first.split("=", 2)[0]);
        }
        String word = first.toLowerCase(Locale.ROOT);
        Optional<String> meant = Optional.ofNullable(SYNONYMS.get(word)).or(() -> commands.stream()
                .filter(each -> difference(each, word) <= 2 || arguments.contains(each))
                .min(Comparator.comparingInt(each -> difference(each, word))));
        throw Failure.usage("unknown command \"" + first + "\". " + meant.map(each -> "Did you mean " + each + "?")
                .orElse("The command must be one of: " + String.join(", ", commands)));
    }

    /** The number of letters that only one of two words has, so that swapped letters do not count. */
    private static int difference(String one, String other) {
        StringBuilder unmatched = new StringBuilder(one);
        for (int i = 0; i < other.length(); i++) {
            int at = unmatched.indexOf(other.substring(i, i + 1));
            if (at >= 0) {
                unmatched.deleteCharAt(at);
            }
        }
        return other.length() - one.length() + 2 * unmatched.length();
    }
}
