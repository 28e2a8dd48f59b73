package io.kadmos.demo;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeansException;

import io.kadmos.config.settings.SettingException;
import io.kadmos.dht.storage.StorageException;
import io.kadmos.platform.net.PortUnavailableException;

/** Runs the demo until the process ends. Logging is not set up yet, so help and errors are printed directly. */
@SuppressWarnings("checkstyle:ConsoleOutput")
public final class DemoCommand {

    private static final int FAILED = 1;
    private static final int WRONG_USAGE = 2;

    private DemoCommand() {}

    /** {@code kadmos demo}. */
    public static void demo(List<String> arguments, Class<?> application) {
        if (arguments.contains("--help") || arguments.contains("-h")) {
            System.out.print(DemoOptions.HELP);
            return;
        }
        DemoOptions options = parse(arguments);
        if (!options.otherArguments().isEmpty()) {
            throw exit(WRONG_USAGE,
                    "unknown argument \"" + options.otherArguments().getFirst() + "\"; see kadmos demo --help");
        }
        run(options, "kadmos-demo", application);
    }

    /** {@code --local-cluster}, which Maven passes. */
    public static void localCluster(List<String> arguments, Class<?> application) {
        DemoOptions options = parse(arguments);
        if (!options.otherArguments().isEmpty()) {
            System.err.println("Warning: --local-cluster ignores all arguments other than --nodes, --k, --zones and"
                    + " --port-offset");
        }
        run(options, "target/local-cluster", application);
    }

    private static DemoOptions parse(List<String> arguments) {
        try {
            return DemoOptions.parse(arguments);
        } catch (SettingException e) {
            throw exit(WRONG_USAGE, e.getMessage());
        }
    }

    private static void run(DemoOptions options, String directory, Class<?> application) {
        try {
            Demo demo = new Demo(options, Path.of(System.getProperty("local-cluster.directory", directory)),
                    application);
            Runtime.getRuntime().addShutdownHook(new Thread(demo::close, "demo-shutdown"));
            demo.run();
        } catch (SettingException | StorageException | PortUnavailableException e) {
            throw exit(FAILED, e.getMessage());
        } catch (BeansException _) { // Spring has logged the cause
            throw exit(FAILED, "a node of the demo has failed; if a port is in use, add --port-offset 100");
        }
    }

    /** Never returns. The result lets the caller show that to the compiler. */
    private static IllegalStateException exit(int status, @Nullable String reason) {
        System.err.println("Kadmos does not start: " + reason);
        System.exit(status);
        return new IllegalStateException(reason);
    }
}
