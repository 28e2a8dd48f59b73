package io.kadmos;

import java.security.Security;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

import io.kadmos.config.CommandLine;
import io.kadmos.config.LocalCluster;
import io.kadmos.platform.FatalErrorHandler;
import io.kadmos.platform.NativeHeap;
import io.kadmos.platform.PrivateFiles;

/**
 * Starts a node and its gateway. With {@code --local-cluster} the process runs five nodes, for trials. Spring scans
 * only the packages that have beans: reading the hundreds of classes of the core would add a tenth of a second to every
 * start.
 */
@SpringBootApplication(scanBasePackages = {"io.kadmos.config", "io.kadmos.http", "io.kadmos.observability",
        "io.kadmos.console"})
public class Kadmos {

    /** Starts the process, or says why not. There is no log yet: what is asked for and what is wrong is printed. */
    @SuppressWarnings("checkstyle:ConsoleOutput")
    public static void main(String[] arguments) {
        switch (CommandLine.read(List.of(arguments))) {
            case CommandLine.OneNode() -> {
                prepare();
                SpringApplication.run(Kadmos.class, arguments);
            }
            case CommandLine.Local(int ignoredArguments) -> {
                if (ignoredArguments > 0) {
                    System.err.println("Warning: --local-cluster ignores all other arguments");
                }
                prepare();
                LocalCluster.start(Kadmos.class);
            }
            case CommandLine.Print(String text) -> System.out.print(text);
            case CommandLine.Refuse(String line) -> {
                System.err.println("Kadmos does not start: " + line);
                System.exit(1);
            }
        }
    }

    private static void prepare() {
        FatalErrorHandler.install();
        forgetAddressesSoon();
        NativeHeap.keepSmall();
        PrivateFiles.byDefault();
    }

    /** The address of a host name changes when a node is replaced; Java would cache the old one for 30 seconds. */
    private static void forgetAddressesSoon() {
        Security.setProperty("networkaddress.cache.ttl", "2");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
    }
}
