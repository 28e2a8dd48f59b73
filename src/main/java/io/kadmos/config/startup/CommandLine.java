package io.kadmos.config.startup;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The action that the command line requests. Spring would ignore a setting without its two dashes, read a missing value
 * as empty, and join repeated values with a comma. Such a near miss of a real setting or flag aborts startup before
 * anything is created. {@link SettingsCheck} rejects the arguments that resemble no setting.
 */
public sealed interface CommandLine {

    /** Start one node. */
    record OneNode() implements CommandLine {}

    /** Start the demo with these arguments, and reject those that it does not know. */
    record Demo(List<String> arguments) implements CommandLine {}

    /** Start the demo from the source tree with these arguments, and ignore those that it does not know. */
    record Local(List<String> arguments) implements CommandLine {}

    /** Start a node for an application's tests, with these arguments. */
    record Dev(List<String> arguments) implements CommandLine {}

    /** Run the command line client, which also reports an unknown or misplaced command. */
    record Client() implements CommandLine {}

    /** Print text and exit with code 0. */
    record Print(String text) implements CommandLine {}

    /** Print a one-line error and exit with code 1. */
    record Refuse(String line) implements CommandLine {}

    /** Spring's own switches, the only options that need no value. */
    Set<String> SWITCHES = Set.of("--debug", "--trace");
    /** The flags of Kadmos. */
    Set<String> FLAGS = Set.of("--help", "-h", "--version", "--local-cluster");
    /** Matches a security setting that the local cluster does not support. */
    Pattern PROTECTION = Pattern.compile("--(kadmos\\.http\\.auth|(management\\.)?server\\.ssl)\\..*");

    /** Matches an option that only the commands of the client have. */
    Pattern OF_CLIENT = Pattern.compile("-y|--(url|(token|ca|cert|key)-file|retry-for|json|yes)(=.*)?");
    /** Matches what can only be meant as a command, unlike a file name or a setting. */
    Pattern WORD = Pattern.compile("(?s)\\p{L}[\\p{L}\\d_-]*(\\s.*)?");
    /** The command that starts a node. */
    String SERVE = "serve";

    /**
     * Parses the arguments, and never starts a node in place of a known or unknown command of the client. May block to
     * read help text from the class path.
     *
     * @param commands the commands of the client
     */
    static CommandLine read(List<String> arguments, Set<String> commands) {
        if (!arguments.isEmpty() && commands.contains(arguments.getFirst())) {
            return new Client();
        }
        CommandLine action = readForServer(arguments, commands);
        return action instanceof OneNode && hasCommand(arguments, commands) ? new Client() : action;
    }

    private static boolean hasCommand(List<String> arguments, Set<String> commands) {
        boolean hasClientOption = false;
        for (int i = 0; i < arguments.size(); i++) {
            String each = arguments.get(i);
            boolean isWord = WORD.matcher(each).matches() && !each.equals(SERVE);
            boolean mayBeValue = i > 0 && arguments.get(i - 1).matches("-[^=]+")
                    && !SWITCHES.contains(arguments.get(i - 1));
            if (isWord && (i == 0 || hasClientOption || (commands.contains(each) && !mayBeValue))) {
                return true;
            }
            hasClientOption |= OF_CLIENT.matcher(each).matches();
        }
        return false;
    }

    private static CommandLine readForServer(List<String> arguments, Set<String> commands) {
        if (!arguments.isEmpty() && arguments.getFirst().equals("demo")) {
            return new Demo(arguments.subList(1, arguments.size()));
        }
        if (!arguments.isEmpty() && arguments.getFirst().equals("dev")) {
            return new Dev(arguments.subList(1, arguments.size()));
        }
        if (arguments.contains("--help") || arguments.contains("-h")) {
            return new Print(HelpText.help(commands));
        }
        if (arguments.contains("--version")) {
            return new Print(HelpText.version());
        }
        if (arguments.contains("--local-cluster")) {
            return arguments.stream().anyMatch(PROTECTION.asMatchPredicate())
                    ? new Refuse("--local-cluster supports neither tokens nor TLS: start single nodes instead")
                    : new Local(arguments.stream().filter(each -> !each.equals("--local-cluster")).toList());
        }
        List<String> given = new ArrayList<>();
        for (String each : arguments) {
            String name = each.split("=", 2)[0];
            Optional<String> problem = malformed(each, name).or(() -> repeated(name, given));
            if (problem.isPresent()) {
                return new Refuse(problem.get());
            }
            given.add(name);
        }
        return new OneNode();
    }

    private static Optional<String> malformed(String argument, String name) {
        if (argument.startsWith("--=")) {
            return Optional.of("invalid argument \"" + printable(argument) + "\": " + hint(argument));
        }
        boolean isOption = argument.startsWith("--");
        if ((isOption && argument.contains("=")) || SWITCHES.contains(argument)) {
            return Optional.empty();
        }
        String bare = name.replaceFirst("^(-D|\\p{Pd}+)", "");
        Optional<String> flag = FLAGS.stream().filter(each -> each.startsWith("--"))
                .filter(each -> Similarity.edits(each.substring(2), bare) <= (each.equals("--help") ? 1 : 2))
                .findFirst();
        if (flag.isPresent()) {
            return Optional.of("unknown argument \"" + printable(argument) + "\"; did you mean " + flag.get() + "?");
        }
        SettingNames names = new SettingNames();
        if (!names.knows(bare) && !names.isNearMiss(bare)) {
            return Optional.empty();
        }
        return Optional.of(isOption
                ? "argument " + printable(argument) + " has no value: it must be written as " + printable(name)
                        + "=VALUE"
                : "invalid argument \"" + printable(argument) + "\": " + hint(argument));
    }

    /** Repeating a list in the same spelling adds elements. Repeating another setting would garble its value. */
    private static Optional<String> repeated(String name, List<String> given) {
        if (!name.startsWith("--") || SWITCHES.contains(name)) {
            return Optional.empty();
        }
        if (given.contains("--")) {
            return Optional.of(printable(name) + " would be ignored: it must come before the argument --");
        }
        String flat = SettingNames.flat(name);
        List<String> earlier = given.stream().filter(each -> each.startsWith("--"))
                .filter(each -> overlap(SettingNames.flat(each), flat)).toList();
        if (earlier.isEmpty()) {
            return Optional.empty();
        }
        SettingNames names = new SettingNames();
        String setting = name.substring(2);
        return !names.knows(setting) || (names.isList(setting) && earlier.stream().allMatch(name::equals))
                ? Optional.empty()
                : Optional.of(printable(name) + " is given twice: it must be given once; separate list elements with"
                        + " commas");
    }

    /** Whether two names are equal, or one is a list and the other is an element of it. */
    private static boolean overlap(String one, String other) {
        return one.equals(other) || one.startsWith(other + "[") || other.startsWith(one + "[");
    }

    private static String hint(String argument) {
        if (argument.startsWith("-D")) {
            return "JVM options must come before -jar, and a setting must be written as --name=value";
        }
        return argument.startsWith("-") && argument.length() > 2 && argument.charAt(1) != '-'
                ? "it must be written as -" + printable(argument)
                : "a setting must be written as --name=value; see --help";
    }

    /** Replaces control characters, so that the message stays on one line. */
    private static String printable(String argument) {
        return argument.codePoints().map(each -> Character.isISOControl(each) ? '?' : each)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append).toString();
    }
}
