package io.kadmos.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.client.KadmosClient;
import io.kadmos.client.KadmosException;
import io.kadmos.client.Operation;
import io.kadmos.client.WriteOption;
import io.kadmos.process.FaultyProxy.Exchange;

/**
 * Runs the programs of docs/clients.md as they are printed. Those in Java are built by a Maven project outside the
 * checkout, on Java 17, against the client that the build installs.
 */
@Tag("long")
final class ClientsIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final List<String> LANGUAGES = List.of("java", "py", "mjs");
    private static final List<String> PROGRAMS = List.of("Counter", "Report", "Config");
    private static final int MAX_LINES = 20;
    private static final int VISITS = 30;
    private static final int PAGES = 60;
    private static final String POM = """
            <project><modelVersion>4.0.0</modelVersion>
              <groupId>example</groupId><artifactId>outside</artifactId><version>1</version>
              <properties>
                <maven.compiler.release>17</maven.compiler.release>
                <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
              </properties>
              <dependencies>DEPENDENCY</dependencies>
            </project>""";
    /** What the JDK's HTTP client does differently on Java 17. */
    private static final String FAILURES = """
            java.io.InputStream closed = java.io.InputStream.nullInputStream();
            closed.close();
            for (KadmosClient.Source source : List.<KadmosClient.Source>of(
                    () -> new java.io.SequenceInputStream(new java.io.ByteArrayInputStream(new byte[99999]), closed),
                    () -> new java.io.ByteArrayInputStream(new byte[3 << 20]))) {
                try {
                    kadmos.upload("users/2", source, WriteOption.ifMatch(kadmos.get("files/video").get().etag()));
                } catch (KadmosException e) {
                    System.out.println(e.status() + " " + e.isOutcomeUnknown());
                }
            }
            // 0 false
            // 412 false
            try {
                kadmos.upload("k", () -> new java.io.ByteArrayInputStream(new byte[9]), WriteOption.ttl(Duration.ZERO));
            } catch (KadmosException e) {
                System.out.println(e.status() + " " + e.isOutcomeUnknown());
            }
            // 400 false
            """;

    @TempDir
    private static Path directory;
    private static Path java17;
    private static String classPath = "";
    private static String basics = "";
    private static ProcessCluster cluster;

    private final List<Process> processes = new ArrayList<>();

    @BeforeAll
    static void build() throws Exception {
        try (Stream<Path> homes = Files.list(Path.of("/usr/lib/jvm"))) {
            List<Path> found = homes.filter(home -> home.toString().matches(".*-17\\b.*"))
                    .filter(home -> Files.isExecutable(home.resolve("bin/javac"))).toList();
            assumeTrue(!found.isEmpty(), "a JDK 17 is not installed");
            java17 = found.getFirst();
        }
        cluster = new ProcessCluster(directory, List.of("a", "b", "c"));
        for (String name : List.of("a", "b", "c")) {
            cluster.addInitialMember(name, ProcessCluster.SECRET).start();
        }
        save("py", "kadmos.py", ManualPage.examples("Python", "python", 4));
        save("mjs", "kadmos.mjs", ManualPage.examples("JavaScript", "js", 4));
        buildJava(ManualPage.examples("Java", "java", 7));
        for (ProcessNode node : cluster.nodes()) {
            node.awaitReady();
        }
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @AfterEach
    void stopPrograms() {
        processes.forEach(Process::destroyForcibly);
    }

    @Test
    void theJavaExamplesPrintWhatThePageShows() throws Exception {
        byte[] video = new byte[2_500_000];
        new SplittableRandom(1).nextBytes(video);
        Files.write(directory.resolve("video.mp4"), video);
        succeeded(start("Basics", "java", urls(), "basics"), "basics");
        assertThat(lines("basics")).containsExactlyElementsOf(basics.lines().filter(line -> line.startsWith("// "))
                .map(line -> line.substring("// ".length())).toList());
        assertThat(directory.resolve("copy.mp4")).hasSameBinaryContentAs(directory.resolve("video.mp4"));
    }

    @Test
    void allLanguagesStayExactBehindAFaultyProxyWhileNodesAreKilled() throws Exception {
        AtomicInteger faults = new AtomicInteger();
        Set<String> silenced = ConcurrentHashMap.newKeySet();
        List<FaultyProxy> proxies = new ArrayList<>();
        try (KadmosClient direct = KadmosClient.builder(urls().split(",")).retryFor(TIMEOUT).build()) {
            for (ProcessNode node : cluster.nodes()) {
                proxies.add(new FaultyProxy(Integer.parseInt(node.address().replaceFirst(".*:", ""))));
                proxies.getLast().use(exchange -> disturb(exchange, faults, silenced));
            }
            direct.put("visits", "0", WriteOption.ttl(Duration.ofHours(1)), WriteOption.contentType("text/csv"));
            var before = direct.get("visits").orElseThrow();
            Map<String, String> config = new TreeMap<>();
            IntStream.range(0, 40).forEach(_ -> change(direct, config));

            String urls = proxies.stream().map(FaultyProxy::url).collect(Collectors.joining(","));
            List<Process> finite = new ArrayList<>();
            for (String language : LANGUAGES) {
                start("Config", language, urls, "config-" + language);
                finite.add(start("Report", language, urls, "report"));
                finite.add(start("Counter", language, urls, "counter"));
            }
            int kills = killNodesUntilDone(finite, () -> change(direct, config));
            for (Process process : finite) {
                succeeded(process, "report");
            }

            assertThat(direct.get("visits").orElseThrow()).satisfies(
                    after -> assertThat(after.text()).isEqualTo("" + VISITS * LANGUAGES.size()),
                    after -> assertThat(after.expiresAt()).isEqualTo(before.expiresAt()),
                    after -> assertThat(after.contentType()).isEqualTo("text/csv"));
            assertOneHolderAtATime(lines("report"));
            assertMirrorsEndWith(config);
            assertThat(faults).hasValueGreaterThan(VISITS);
            assertThat(silenced).hasSameSizeAs(LANGUAGES);
            System.out.println(faults + " faults, " + kills + " kills");
        } finally {
            for (FaultyProxy proxy : proxies) {
                proxy.close();
            }
        }
    }

    @Test
    void anUpdateFailsAndChangesNothingWhenTheValueIsNotText() throws Exception {
        byte[] binary = {'1', (byte) 0xff};
        try (KadmosClient direct = KadmosClient.builder(urls().split(",")).retryFor(TIMEOUT).build()) {
            direct.put("visits", binary);
            for (String language : LANGUAGES) {
                Process process = start("Counter", language, urls(), "binary");
                assertThat(process.waitFor(TIMEOUT)).isTrue();
                assertThat(direct.get("visits").orElseThrow().bytes()).as(language).isEqualTo(binary);
                assertThat(process.exitValue()).as(language).isOne();
            }
        }
    }

    @Test
    void aNodeWithoutTransactionsServesTheOldOperationsAndIsDetectedForTheNewOnes() throws Exception {
        Tool.Result build = Tool.named("bash").run(".ci/previous-release", "0.4.0");
        assertThat(build.status()).as(build.output()).isZero();
        int port = FreePorts.draw();
        String url = "http://127.0.0.1:" + port;
        processes.add(new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx160m",
                "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-jar", build.output().lines().toList().getLast(),
                "--server.address=127.0.0.1", "--server.port=" + port, "--management.server.port=" + FreePorts.draw(),
                "--kadmos.peer.port=" + FreePorts.draw(), "--kadmos.storage.engine=memory")
                .directory(directory.toFile())
                .redirectErrorStream(true).redirectOutput(directory.resolve("old.log").toFile()).start());
        try (KadmosClient old = KadmosClient.builder(url).retryFor(TIMEOUT).build();
                KadmosClient mixed = KadmosClient.builder(url, "http://" + cluster.node("a").address()).build()) {
            old.put("visits", "7");
            assertThat(old.keys("")).containsExactly("visits");
            assertThat(List.<Runnable>of(() -> old.update("visits", _ -> "8"), () -> old.mirror("").close(),
                    () -> old.list("").forEach(_ -> {}), () -> old.lock("locks/report", TIMEOUT).close(),
                    () -> old.transact(List.of(Operation.delete("visits")))))
                    .allSatisfy(call -> assertThatExceptionOfType(KadmosException.class).isThrownBy(call::run)
                            .returns("/client/node-too-old", KadmosException::type)
                            .returns(false, KadmosException::isOutcomeUnknown));
            assertThat(old.keys("")).containsExactly("visits");
            mixed.mirror("none/").close();

            for (String program : PROGRAMS) {
                for (String language : List.of("py", "mjs")) {
                    Process process = start(program, language, url, "old");
                    assertThat(process.waitFor(TIMEOUT)).isTrue();
                    assertThat(process.exitValue()).as(program + "." + language).isOne();
                    old.delete("locks/report");
                }
            }
            assertThat(lines("old")).isEmpty();
            assertThat(old.get("visits").orElseThrow().text()).isEqualTo("7");
        }
    }

    /**
     * Three in ten requests meet a fault, and every stream breaks, also in the middle of an event. Silence costs a
     * timeout, so it meets only one write of each language.
     */
    private static void disturb(Exchange exchange, AtomicInteger faults, Set<String> silenced)
            throws IOException, InterruptedException {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        Duration delay = Duration.ofMillis(random.nextInt(200));
        if (exchange.is("follow")) {
            exchange.forwardUpTo(random.nextInt(6000));
            return;
        }
        if (exchange.is("PUT") && silenced.add(exchange.header("User-Agent"))) {
            exchange.deliver();
            exchange.staySilent();
            return;
        }
        int fault = random.nextInt(20);
        faults.addAndGet(fault < 6 ? 1 : 0);
        switch (fault) {
            case 0 -> exchange.hangUp();
            case 1 -> exchange.deliver();
            case 2 -> exchange.forwardLate(delay);
            case 3 -> {
                exchange.deliver();
                exchange.forward();
            }
            case 4 -> {
                exchange.forward();
                exchange.hangUp();
                Thread.sleep(delay);
                exchange.deliver();
            }
            case 5 -> {
                exchange.hangUp();
                Thread.sleep(delay.multipliedBy(3));
                exchange.deliver();
            }
            default -> exchange.forward();
        }
    }

    /** Kills one node after another, and returns how often. The first kill waits until the counters are at work. */
    private static int killNodesUntilDone(List<Process> programs, Runnable change) throws Exception {
        await().atMost(TIMEOUT).until(() -> !lines("counter").isEmpty());
        int turn = 0;
        for (; turn < 2 || programs.stream().anyMatch(Process::isAlive); turn++) {
            assertThat(turn).as("restarts until the programs end").isLessThan(100);
            ProcessNode node = cluster.nodes().get(turn % cluster.nodes().size());
            node.kill();
            node.start();
            await().atMost(TIMEOUT).until(() -> {
                change.run();
                return node.readiness().contains("\"reason\":\"ready\"");
            });
            cluster.awaitWhole();
        }
        return turn;
    }

    /** One value is too large for an event. */
    private static void change(KadmosClient direct, Map<String, String> config) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        String key = "config/é" + random.nextInt(30);
        if (random.nextInt(4) == 0) {
            direct.delete(key);
            config.remove(key);
        } else {
            String value = Integer.toString(random.nextInt(1000)).repeat(key.endsWith("é0") ? 70_000 : 1);
            direct.put(key, value);
            config.put(key, value);
        }
    }

    /** All programs append to one file, so its lines are in the order of time. */
    private static void assertOneHolderAtATime(List<String> report) {
        List<Long> fences = report.stream().map(line -> Long.valueOf(line.replaceFirst(".* ", ""))).toList();
        assertThat(fences).hasSize(PAGES * LANGUAGES.size()).isSorted();
        assertThat(fences.stream().distinct()).hasSize(LANGUAGES.size());
    }

    private static void assertMirrorsEndWith(Map<String, String> config) {
        String expected = config.entrySet().stream().map(Object::toString).collect(Collectors.joining(" "));
        for (String language : LANGUAGES) {
            await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(500))
                    .untilAsserted(() -> assertThat(lines("config-" + language).reversed().stream().findFirst()
                            .filter(expected::equals).isPresent()).as(language + " " + errors()).isTrue());
        }
    }

    private static void save(String extension, String module, List<String> blocks) throws IOException {
        Files.writeString(directory.resolve(module), blocks.getFirst());
        for (int i = 0; i < PROGRAMS.size(); i++) {
            assertThat(blocks.get(i + 1).lines()).hasSizeLessThanOrEqualTo(MAX_LINES);
            Files.writeString(directory.resolve(PROGRAMS.get(i) + "." + extension), blocks.get(i + 1));
        }
    }

    private static void buildJava(List<String> blocks) throws Exception {
        assertThat(blocks).allMatch(block -> (blocks.getFirst() + block).lines().count() <= MAX_LINES);
        basics = blocks.get(1) + blocks.get(2) + blocks.get(4) + FAILURES;
        Path sources = Files.createDirectories(directory.resolve("src/main/java"));
        for (var program : Map.of("Basics", basics, "Counter", blocks.get(3), "Report", blocks.get(5), "Config",
                blocks.get(6)).entrySet()) {
            Files.writeString(sources.resolve(program.getKey() + ".java"), """
                    import io.kadmos.client.*;
                    import java.nio.file.*;
                    import java.time.Duration;
                    import java.util.List;
                    import java.util.stream.Collectors;
                    public class %s { public static void main(String[] arguments) throws Exception { %s %s } }
                    """.formatted(program.getKey(), blocks.getFirst(), program.getValue()));
        }
        Files.writeString(directory.resolve("pom.xml"),
                POM.replace("DEPENDENCY", ManualPage.examples("Java", "xml", 1).getFirst()));
        maven("-Dbuild.folder=" + ProcessNode.jar().toAbsolutePath().getParent(), "install:install-file@client");
        maven("-f", directory.toString(), "compile", "dependency:build-classpath", "-Dmdep.outputFile=class-path");

        String libraries = Files.readString(directory.resolve("class-path"));
        List<Path> jars = Stream.of(libraries.split(File.pathSeparator)).map(Path::of).toList();
        assertThat(jars).map(jar -> jar.getFileName().toString().replaceFirst("-\\d.*", ""))
                .containsExactly("kadmos-client", "jackson-core");
        assertThat(jars.getFirst()).startsWith(directory);
        assertThat(Files.size(jars.getFirst())).isLessThan(300_000);
        assertThat(Path.of(jars.getFirst().toString().replaceFirst("\\.jar$", "-sources.jar"))).exists();
        classPath = directory.resolve("target/classes") + File.pathSeparator + libraries;
    }

    /** Runs Maven on Java 17, and writes to a repository of the test. */
    private static void maven(String... arguments) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(Stream.concat(Stream.of(Path.of("mvnw").toAbsolutePath().toString(),
                "-B", "-ntp", "-Dmaven.repo.local=" + directory.resolve("repository"),
                "-Dmaven.repo.local.tail=" + Path.of(System.getProperty("user.home"), ".m2", "repository")),
                Stream.of(arguments)).toList()).redirectErrorStream(true)
                .redirectOutput(directory.resolve("maven").toFile());
        builder.environment().putAll(Map.of("JAVA_HOME", java17.toString(), "MAVEN_OPTS", "-XX:TieredStopAtLevel=1"));
        succeeded(builder.start(), "maven");
    }

    private Process start(String program, String language, String urls, String output) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(switch (language) {
            case "py" -> List.of(Tool.named("python3").path().toString(), program + ".py");
            case "mjs" -> List.of(Tool.named("node").path().toString(), program + ".mjs");
            default -> List.of(java17.resolve("bin/java").toString(), "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
                    "-Xmx64m", "-cp", classPath, program);
        }).directory(directory.toFile()).redirectOutput(Redirect.appendTo(directory.resolve(output).toFile()))
                .redirectError(Redirect.appendTo(directory.resolve("errors").toFile()));
        builder.environment().putAll(Map.of("KADMOS_URL", urls, "LC_ALL", "C.UTF-8"));
        builder.environment().remove("KADMOS_TOKEN");
        processes.add(builder.start());
        return processes.getLast();
    }

    private static void succeeded(Process process, String output) throws IOException, InterruptedException {
        boolean hasEnded = process.waitFor(TIMEOUT);
        process.destroyForcibly();
        assertThat(hasEnded && process.exitValue() == 0).as("%s%n%s", lines(output), errors()).isTrue();
    }

    private static String errors() throws IOException {
        return String.join("\n", lines("errors"));
    }

    private static List<String> lines(String name) throws IOException {
        Path file = directory.resolve(name);
        return Files.exists(file)
                ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8).lines().toList()
                : List.of();
    }

    private static String urls() {
        return cluster.nodes().stream().map(node -> "http://" + node.address()).collect(Collectors.joining(","));
    }
}
