package io.kadmos.cli;

import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

import io.kadmos.cli.access.LoginCommand;
import io.kadmos.cli.access.PolicyCommand;
import io.kadmos.cli.access.TokenCommand;
import io.kadmos.cli.access.WhoamiCommand;
import io.kadmos.cli.backup.BackupCommand;
import io.kadmos.cli.backup.RestoreCommand;
import io.kadmos.cli.cluster.CanStopCommand;
import io.kadmos.cli.cluster.DrainCommand;
import io.kadmos.cli.cluster.RecoverCommand;
import io.kadmos.cli.cluster.RemoveNodeCommand;
import io.kadmos.cli.cluster.StatusCommand;
import io.kadmos.cli.cluster.UsageCommand;
import io.kadmos.cli.common.Arguments;
import io.kadmos.cli.common.CliAction;
import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;
import io.kadmos.cli.keys.DeleteCommand;
import io.kadmos.cli.keys.GetCommand;
import io.kadmos.cli.keys.ListCommand;
import io.kadmos.cli.keys.PutCommand;
import io.kadmos.cli.keys.TransactionCommand;
import io.kadmos.cli.keys.WatchCommand;
import io.kadmos.cli.migration.ImportCommand;
import io.kadmos.cli.process.LockCommand;
import io.kadmos.cli.setup.InitCommand;
import io.kadmos.cli.sync.HistoryCommand;
import io.kadmos.cli.sync.RevertCommand;
import io.kadmos.cli.sync.SyncCommand;
import io.kadmos.client.internal.ClientFailure;
import io.kadmos.format.BuildVersion;

/** The entry point of the command line client: parses the arguments, runs one command and returns its exit code. */
@Command(name = "kadmos", synopsisSubcommandLabel = "COMMAND",
        description = "Reads and writes keys, backs up and operates a Kadmos cluster.", footer = {
                "%nOptions follow the command. For details and an example, run: kadmos COMMAND --help",
                "%nExit codes: 0 success, 1 failure, 2 usage, 3 not found, 4 condition failed,",
                "5 inconsistent backup"})
public final class Cli {

    private static final String COMPLETION = "completion";
    private static final List<String> OF_LAUNCHER = List.of("serve", "demo", "dev", "train");
    private static final int HELP_WIDTH = 100;
    private static final String DASH_HINT = "A key or value that starts with a dash must follow the argument --,"
            + " and options must precede it";

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Print this help.")
    boolean wantsHelp;

    private Cli() {}

    /** Runs a command on the standard streams, and exits. */
    public static void main(String[] arguments) {
        System.exit(run(List.of(arguments), Terminal.ofProcess()));
    }

    /** The names of all commands. */
    public static Set<String> commands() {
        return factories().keySet();
    }

    private static Map<String, Supplier<Object>> factories() {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("status", StatusCommand::new);
        commands.put("get", GetCommand::new);
        commands.put("put", PutCommand::new);
        commands.put("delete", DeleteCommand::new);
        commands.put("txn", TransactionCommand::new);
        commands.put("list", ListCommand::new);
        commands.put("watch", WatchCommand::new);
        commands.put("sync", SyncCommand::new);
        commands.put("lock", LockCommand::new);
        commands.put("history", HistoryCommand::new);
        commands.put("revert", RevertCommand::new);
        commands.put("policy", PolicyCommand::new);
        commands.put("usage", UsageCommand::new);
        commands.put("backup", BackupCommand::new);
        commands.put("restore", RestoreCommand::new);
        commands.put("import", ImportCommand::new);
        commands.put("can-stop", CanStopCommand::new);
        commands.put("drain", DrainCommand::new);
        commands.put("remove-node", RemoveNodeCommand::new);
        commands.put("recover", RecoverCommand::new);
        commands.put("init", InitCommand::new);
        commands.put("token", TokenCommand::new);
        commands.put("login", LoginCommand::new);
        commands.put("whoami", WhoamiCommand::new);
        commands.put("version", Version::new);
        commands.put(COMPLETION, Completion::new);
        return commands;
    }

    /** Runs a command and returns its exit code. */
    public static int run(List<String> given, Terminal terminal) {
        CommandLine parser = parser(given.isEmpty() ? "" : given.getFirst());
        List<String> arguments = Arguments.withHelpAsOption(given, parser, terminal);
        parser.setOut(new PrintWriter(terminal.out(), true, StandardCharsets.UTF_8));
        try {
            Arguments.requireCommand(arguments, commands());
            Arguments.requireDecoded(arguments);
            if (Arguments.mayHaveLostCharacters(arguments, System.getProperties())) {
                terminal.warn("Windows may have replaced characters of an argument with \"?\"; run kadmos in WSL");
            }
            ParseResult parsed = parser.parseArgs(arguments.toArray(String[]::new));
            if (CommandLine.printHelpIfRequested(parsed)) {
                requireNoLostWrite(parsed.asCommandLineList().getLast());
            } else {
                execute(parsed.asCommandLineList().getLast(), terminal);
            }
            terminal.flush();
            if (parser.getOut().checkError()) {
                throw new Failure("cannot write to standard output");
            }
            return 0;
        } catch (ParameterException e) {
            terminal.report("Error: " + e.getMessage());
            if (e instanceof UnmatchedArgumentException unmatched && !unmatched.getSuggestions().isEmpty()) {
                terminal.report("Did you mean " + String.join(" or ", unmatched.getSuggestions()) + "?");
            }
            if (e instanceof UnmatchedArgumentException unmatched && unmatched.isUnknownOption()) {
                terminal.report(DASH_HINT);
            }
            terminal.report("For usage, run: " + e.getCommandLine().getCommandSpec().qualifiedName() + " --help");
            return Failure.USAGE;
        } catch (ClientFailure failure) {
            terminal.fail(failure);
            return Failure.exitCode(failure);
        } finally {
            terminal.end();
        }
    }

    /** Inspects only the class of the requested command if possible, because reflection dominates the startup time. */
    private static CommandLine parser(String first) {
        CommandLine parser = new CommandLine(new Cli());
        Map<String, Supplier<Object>> commands = factories();
        boolean needsAll = !commands.containsKey(first) || first.equals(COMPLETION);
        commands.forEach((name, factory) -> {
            if (needsAll || name.equals(first)) {
                parser.addSubcommand(name, factory.get());
            }
        });
        // A key or value may start with @, and -hello is not -h.
        return parser.registerConverter(Path.class, Cli::path).setExpandAtFiles(false)
                .setPosixClusteredShortOptionsAllowed(false).setUsageHelpWidth(HELP_WIDTH)
                .setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.OFF));
    }

    private static Path path(String argument) {
        try {
            return Arguments.path(argument);
        } catch (Failure failure) {
            throw new CommandLine.TypeConversionException(failure.getMessage());
        }
    }

    private static void execute(CommandLine selected, Terminal terminal) {
        if (selected.getParseResult().hasMatchedOption("--json")) {
            terminal.expectData();
        }
        switch (selected.<Object>getCommand()) {
            case CliAction action -> action.run(terminal);
            case Version _ -> terminal.print(BuildVersion.text());
            case Completion _ -> {
                OF_LAUNCHER.forEach(name -> selected.getParent().addSubcommand(name, CommandSpec.create()));
                selected.getOut().println(AutoComplete.bash("kadmos", selected.getParent()));
            }
            default -> throw new ParameterException(selected,
                    "a command is required: " + String.join(", ", selected.getSubcommands().keySet()));
        }
    }

    /** A script whose value happens to be {@code -h} must not take the help for a write. */
    private static void requireNoLostWrite(CommandLine selected) {
        if (selected.getCommand() instanceof PutCommand && selected.getParseResult().hasMatchedPositional(0)) {
            throw Failure.usage("nothing was stored. " + DASH_HINT);
        }
        if ((selected.getCommand() instanceof LockCommand && selected.getParseResult().hasMatchedPositional(0))
                || (selected.getCommand() instanceof SyncCommand
                        && selected.getParseResult().hasMatchedPositional(2))) {
            throw Failure.usage("nothing was run. COMMAND must follow the argument --");
        }
    }

    @Command(description = "Print the version of this program.", footer = {"%nExample:", "  kadmos version"})
    static final class Version {

        @Option(names = {"-h", "--help"}, usageHelp = true, description = "Print this help.")
        boolean wantsHelp;
    }

    @Command(description = "Print a completion script for bash and zsh.", footer = {"%nExample:",
            "  source <(kadmos completion)"})
    static final class Completion {

        @Option(names = {"-h", "--help"}, usageHelp = true, description = "Print this help.")
        boolean wantsHelp;
    }
}
