package io.kadmos.benchmark;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.springframework.util.FileSystemUtils;

import io.kadmos.Kadmos;

/** A client of {@link StallBenchmark}: a command line, or a library behind its driver from the tests. */
enum StallClient {

    JAVA, PYTHON, JAVASCRIPT, KADMOS, ETCDCTL;

    static final List<StallClient> LIBRARIES = List.of(JAVA, PYTHON, JAVASCRIPT);

    private static final Path DRIVERS = Path.of("target/benchmark-drivers");
    private static final String DEFAULT_RETRY_SECONDS = "30";

    static void installDrivers() throws IOException {
        FileSystemUtils.deleteRecursively(DRIVERS);
        FileSystemUtils.copyRecursively(Path.of("src/test/resources/clients"), DRIVERS);
        FileSystemUtils.copyRecursively(Path.of("src/clients/python/kadmos"), DRIVERS.resolve("kadmos"));
        FileSystemUtils.copyRecursively(Path.of("src/clients/javascript"),
                DRIVERS.resolve("node_modules/kadmos-client"));
        Path source = Files.move(DRIVERS.resolve("Driver.java.txt"), DRIVERS.resolve("Driver.java"));
        if (ToolProvider.getSystemJavaCompiler().run(null, null, null, "-cp", Store.JAR, source.toString()) != 0) {
            throw new IOException(source + " does not compile");
        }
    }

    /** Starts the client with its default settings, and with the URLs of the ports in the given order. */
    ClientProcess start(List<Integer> ports, String... arguments) throws IOException {
        String urls = ports.stream().map(port -> "http://127.0.0.1:" + port).collect(Collectors.joining(","));
        List<String> command = new ArrayList<>(switch (this) {
            case JAVA -> java("Driver");
            case PYTHON -> List.of("python3", DRIVERS.resolve("driver.py").toString());
            case JAVASCRIPT -> List.of("node", DRIVERS.resolve("driver.mjs").toString());
            case KADMOS -> java(Kadmos.class.getName());
            case ETCDCTL -> List.of("etcdctl", "--endpoints", urls);
        });
        command.addAll(List.of(arguments));
        ProcessBuilder program = new ProcessBuilder(command);
        program.environment().keySet().removeIf(name -> name.startsWith("KADMOS_") || name.startsWith("ETCDCTL_"));
        program.environment().putAll(Map.of("KADMOS_URL", urls, "RETRY_FOR", DEFAULT_RETRY_SECONDS));
        return ClientProcess.start(program);
    }

    private static List<String> java(String mainClass) {
        return List.of(Store.JAVA, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp",
                Store.JAR + File.pathSeparator + DRIVERS, mainClass);
    }
}
