package io.kadmos;

import java.security.Security;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.SpringBootApplication;

import io.kadmos.cli.Cli;
import io.kadmos.cli.process.DevCommand;
import io.kadmos.config.startup.CommandLine;
import io.kadmos.demo.DemoCommand;
import io.kadmos.demo.DevNode;
import io.kadmos.platform.files.PrivateFiles;
import io.kadmos.platform.process.CompilerPriority;
import io.kadmos.platform.process.FatalErrorHandler;
import io.kadmos.platform.process.NativeHeap;
import io.kadmos.platform.process.SystemdNotification;

/**
 * Starts a node and its gateway, or the demo, or runs a command of the client if the first argument names one.
 * Spring scans only the packages that contain beans; the core has none.
 */
@SpringBootApplication(
        proxyBeanMethods = false,
        scanBasePackages = {"io.kadmos.config.wiring", "io.kadmos.http", "io.kadmos.service", "io.kadmos.observability",
                "io.kadmos.console"})
@AutoConfigurationPackage(basePackages = "io.kadmos.console") // or Jackson would search all classes for mix-ins
public class Kadmos {

    /** Starts the process. Logging is not set up yet, so help and argument errors are printed directly. */
    @SuppressWarnings("checkstyle:ConsoleOutput")
    public static void main(String[] arguments) {
        switch (CommandLine.read(List.of(arguments), Cli.commands())) {
            case CommandLine.Client() -> Cli.main(arguments);
            case CommandLine.OneNode() -> {
                prepare();
                SpringApplication.run(Kadmos.class, arguments);
                SystemdNotification.sendStarted(); // readiness would need the other nodes
            }
            case CommandLine.Demo(List<String> options) -> {
                prepare();
                DemoCommand.demo(options, Kadmos.class);
            }
            case CommandLine.Local(List<String> options) -> {
                prepare();
                DemoCommand.localCluster(options, Kadmos.class);
            }
            case CommandLine.Dev(List<String> options) -> {
                prepareJvm();
                DevCommand.run(options, settings -> DevNode.start(Kadmos.class, settings));
            }
            case CommandLine.Print(String text) -> System.out.print(text);
            case CommandLine.Refuse(String line) -> {
                System.err.println("Kadmos does not start: " + line);
                System.exit(1);
            }
        }
    }

    private static void prepare() {
        prepareJvm();
        CompilerPriority.lower();
        shortenDnsCache();
        NativeHeap.keepSmall();
        PrivateFiles.byDefault();
    }

    /** Changes nothing that a child process inherits. */
    private static void prepareJvm() {
        FatalErrorHandler.install();
        // Spring Boot's background thread would initialize libraries that a node does not use.
        System.setProperty("spring.backgroundpreinitializer.ignore", "true");
    }

    /** The address of a host name changes when a node is replaced; Java would cache the old address for 30 s. */
    private static void shortenDnsCache() {
        Security.setProperty("networkaddress.cache.ttl", "2");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
    }
}
