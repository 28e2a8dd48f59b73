package io.kadmos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.JsonParser;

import io.kadmos.testing.FaultyProxy.Exchange;

/** The client's jar on the module path of Java 17, in a process whose JVM-wide state a test may change. */
@Tag("long")
final class PackagedClientIT extends ClientScenario {

    private static final String PROGRAM = """
            package app;

            import io.kadmos.client.*;
            import java.io.ByteArrayInputStream;
            import java.time.Duration;
            import java.util.List;
            import java.util.concurrent.*;

            public class Main {
                public static void main(String[] arguments) {
                    try (KadmosClient kadmos = KadmosClient.fromEnvironment()) {
                        if (arguments[0].equals("upload")) {
                            kadmos.upload("upload", () -> new ByteArrayInputStream(new byte[100_000]));
                            return;
                        }
                        for (int i = 0; i < 10; i++) {
                            ForkJoinPool.commonPool().execute(new Semaphore(0)::acquireUninterruptibly);
                        }
                        try (Lock lock = kadmos.lock("lock", Duration.ofHours(1));
                                Mirror mirror = kadmos.mirror("busy")) {
                            CountDownLatch heard = new CountDownLatch(1);
                            mirror.onChange((key, entry) -> heard.countDown());
                            kadmos.transact(lock, List.of(Operation.put("busy", "done")));
                            heard.await();
                        } catch (InterruptedException e) {
                            throw new AssertionError(e);
                        }
                    }
                }
            }
            """;

    private Path directory;
    private Path jdk;
    private String modulePath;

    @BeforeAll
    void compile(@TempDir Path temporary) throws Exception {
        directory = temporary;
        Optional<Path> found = findJdk17();
        assumeTrue(found.isPresent(), "a JDK 17 is not installed");
        jdk = found.orElseThrow();
        Path node = Path.of(System.getProperty("packaged.jar"));
        modulePath = String.join(File.pathSeparator, directory.resolve("classes").toString(),
                node.resolveSibling("client/" + node.getFileName().toString().replace("kadmos", "kadmos-client"))
                        .toString(),
                Path.of(JsonParser.class.getProtectionDomain().getCodeSource().getLocation().toURI()).toString());
        Files.writeString(directory.resolve("module-info.java"), "module app { requires io.kadmos.client; }");
        Files.writeString(directory.resolve("Main.java"), PROGRAM);
        run("javac", "-d", "classes", "module-info.java", "Main.java");
    }

    @Test
    void worksWhileTheCommonPoolIsOccupied() throws Exception {
        run("java", "-Djava.util.concurrent.ForkJoinPool.common.parallelism=2", "-m", "app/app.Main", "busy");
        assertThat(other.get("busy").orElseThrow().text()).isEqualTo("done");
    }

    @Test
    void storesTheWholeUploadIfTheJdkResendsIt() throws Exception {
        once("PUT", Exchange::hangUp);
        run("java", "-Djdk.httpclient.enableAllMethodRetry=true", "-m", "app/app.Main", "upload");
        assertThat(other.get("upload").orElseThrow().bytes().length).isEqualTo(100_000);
    }

    private static Optional<Path> findJdk17() throws IOException {
        try (Stream<Path> homes = Files.list(Path.of("/usr/lib/jvm"))) {
            return homes.filter(home -> home.getFileName().toString().matches(".*\\b17\\b.*")
                    && Files.exists(home.resolve("bin/javac"))).findFirst();
        }
    }

    private void run(String tool, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of(jdk.resolve("bin/" + tool).toString(), "--module-path", modulePath));
        command.addAll(List.of(arguments));
        Path output = directory.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("KADMOS_"));
        if (proxy != null) {
            builder.environment().put("KADMOS_URL", proxy.url());
        }
        Process process = builder.start();
        try {
            boolean hasSucceeded = process.waitFor(2, TimeUnit.MINUTES) && process.exitValue() == 0;
            assertThat(hasSucceeded).as(Files.readString(output)).isTrue();
        } finally {
            process.destroyForcibly();
        }
    }
}
