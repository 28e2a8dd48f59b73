package io.kadmos.testing;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The command line of a JVM that a test starts. */
public record JavaCommand(List<String> words) {

    /** The processes are so short-lived that C2 would waste two thirds of their CPU time, and G1 a tenth. */
    private static final List<String> SHORT_LIVED = List.of("-Xmx160m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
            "-XX:+IgnoreUnrecognizedVMOptions", "-XX:+UseTransparentHugePages", "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow");

    /** A program of the JDK that runs the tests, such as {@code java} or {@code jcmd}, without options. */
    public static JavaCommand tool(String name) {
        return new JavaCommand(List.of(Path.of(home(), "bin", name).toString()));
    }

    /** A JVM for other classes than those of the packaged jar, such as a release. */
    public static JavaCommand withoutCache() {
        return tool("java").with(SHORT_LIVED);
    }

    /** A JVM for a node of the packaged jar. It does not start if it rejects the AOT cache. */
    public static JavaCommand forNode() {
        return withoutCache().with(AotCache.NODE.options());
    }

    /** A JVM for a client whose class path begins with the packaged jar. It needs the AOT cache, like a node. */
    public static JavaCommand forClient() {
        return withoutCache().with(AotCache.CLIENT.options()).with("-Xmx64m");
    }

    /** A client command of the packaged jar. */
    public static JavaCommand kadmos(String... arguments) {
        return forClient().packagedJar().with(arguments);
    }

    /** The variables for the archive's launcher. Its training is short, because the image's test trains fully. */
    public static Map<String, String> launcherEnvironment() {
        return Map.of("JAR", ProcessNode.jar().toString(), "JAVA_HOME", home(), "KADMOS_CLIENT_CACHE", "off",
                "JAVA_OPTS",
                "-Xmx160m -XX:TieredStopAtLevel=1 -Dtraining.rounds=120");
    }

    /** The directory of the JDK that runs the tests. */
    public static String home() {
        return System.getProperty("java.home");
    }

    public JavaCommand with(String... more) {
        return with(List.of(more));
    }

    public JavaCommand with(List<String> more) {
        return new JavaCommand(Stream.concat(words.stream(), more.stream()).toList());
    }

    public JavaCommand packagedJar() {
        return with("-jar", ProcessNode.jar().toAbsolutePath().toString());
    }

    public ProcessBuilder builder() {
        return new ProcessBuilder(words);
    }

    /** Runs the command to completion. */
    public Tool.Result run() throws IOException, InterruptedException {
        return new Tool(Path.of(words.getFirst())).run(words.stream().skip(1).toArray(String[]::new));
    }

    /** The command for a shell script. */
    public String quoted() {
        return words.stream().map(word -> "'" + word.replace("'", "'\\''") + "'").collect(Collectors.joining(" "));
    }
}
