package io.kadmos.suite.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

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
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import io.kadmos.client.Entry;
import io.kadmos.client.Lock;
import io.kadmos.client.Operation;
import io.kadmos.client.WriteOption;
import io.kadmos.testing.FaultyProxy;
import io.kadmos.testing.FaultyProxy.Exchange;
import io.kadmos.testing.ProcessNode;

/** Runs the {@link ClientScenarios} and the programs of the manual. */
@Tag("long")
final class ClientsIT extends ClientScenarios {

    private static final int VISITS = 30;
    private static final int PAGES = 60;
    private static final int MAX_KILLS = 3;

    @ParameterizedTest
    @EnumSource(ClientLanguage.class)
    void theExamplesPrintWhatThePageShows(ClientLanguage language) throws Exception {
        direct.transact(Stream.of("users/1", "logins", "wallets/a", "wallets/b").map(Operation::delete).toList());
        for (String name : List.of("Basics", "Transfer", "Leader")) {
            succeeded(start(language, name, Map.of(), name + language));
            assertThat(lines(name + language)).isNotEmpty().isEqualTo(ClientExamples.shownOutput(language, name));
        }
    }

    @Test
    void aServiceReturnsAfterItWasCutOffAndDisappearsWhenItIsKilled() throws Exception {
        FaultyProxy proxy = closing(cluster.proxy(0));
        List<Process> services = new ArrayList<>();
        for (ClientLanguage language : ClientLanguage.values()) {
            start(language, "Discover", Map.of(), "addresses" + language);
            services.add(start(language, "Register", Map.of("KADMOS_URL", proxy.url(), "ADDRESS", language + ":80"),
                    "services"));
        }
        awaitAddresses("JAVA:80", "PYTHON:80", "JAVASCRIPT:80");
        proxy.use(Exchange::hangUp);
        awaitAddresses("[]");
        proxy.use(Exchange::forward);
        awaitAddresses("JAVA:80", "PYTHON:80", "JAVASCRIPT:80");
        services.forEach(Process::destroyForcibly);
        awaitAddresses("[]");
    }

    private static void awaitAddresses(String... texts) {
        for (ClientLanguage language : ClientLanguage.values()) {
            await().atMost(TIMEOUT).untilAsserted(() -> assertThat(lines("addresses" + language))
                    .as("%s %s", language, clients.errors()).last().asString().contains(texts));
        }
    }

    @ParameterizedTest
    @EnumSource(ClientLanguage.class)
    void twoWorkersRunEachJobOnceAndSetAsideOneThatKeepsFailing(ClientLanguage language) throws Exception {
        List<String> jobs = List.of("0", "1", "2", "3", "4", "5");
        direct.keys("queue/").forEach(direct::delete); // a killed worker may have left a lock
        try (Lock _ = direct.lock("queue/0.job.lock", TIMEOUT)) {
            jobs.forEach(job -> direct.put("queue/" + job + ".job", job));
            direct.put("queue/1.job.attempts", "4");
            direct.put("queue/00.job.attempts", "5");
            direct.put("queue/00.job", "fails");
            start(language, "Worker", Map.of(), "jobs" + language);
            start(language, "Worker", Map.of(), "jobs" + language);
            await().atMost(TIMEOUT)
                    .until(() -> direct.keys("queue/").toList().equals(List.of("queue/0.job", "queue/0.job.lock")));
        }
        assertThat(direct.get("failed/queue/00.job").orElseThrow().text()).isEqualTo("fails");
        direct.delete("failed/queue/00.job");
        await().atMost(TIMEOUT).until(() -> direct.keys("queue/").findAny().isEmpty());
        assertThat(lines("jobs" + language)).map(line -> line.replace("running ", ""))
                .containsExactlyInAnyOrderElementsOf(jobs);
    }

    @Test
    void thePythonClientWorksWithAsyncioDecoratorsAndProcessPools() throws Exception {
        clients.save(ClientLanguage.PYTHON, "Uses",
                Files.readString(Path.of("src/test/resources/clients/python_uses.py")));
        succeeded(start(ClientLanguage.PYTHON, "Uses", Map.of(), "uses"));
    }

    @Test
    void theSpringExamplePassesItsTestUnderKadmosDev() throws Exception {
        assertThat(clients.testSpringExample()).contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
    }

    @Test
    void aFailedUploadOnJava17HasAKnownOutcome() throws Exception {
        succeeded(start(ClientLanguage.JAVA, "Uploads", Map.of(), "uploads"));
        assertThat(lines("uploads")).containsExactly("0 false", "412 false", "400 false");
    }

    @Test
    void allProgramsStayExactBehindAFaultyProxyWhileNodesAreKilled() throws Exception {
        AtomicInteger faults = new AtomicInteger();
        Set<String> silenced = ConcurrentHashMap.newKeySet();
        List<String> urls = new ArrayList<>();
        for (int node = 0; node < cluster.nodes().size(); node++) {
            FaultyProxy proxy = closing(cluster.proxy(node));
            proxy.use(exchange -> disturb(exchange, faults, silenced));
            urls.add(proxy.url());
        }
        Workload workload = new Workload(Map.of("KADMOS_URL", String.join(",", urls)));
        for (int node = 0; node < 2 || (node < MAX_KILLS && workload.isRunning()); node++) {
            restart(node, workload);
        }
        workload.assertExact();
        assertThat(faults).hasValueGreaterThan(VISITS);
        assertThat(silenced).hasSameSizeAs(ClientLanguage.values());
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

    /** Kills a node, and changes the mirrored keys until it is back. */
    private static void restart(int index, Workload workload) throws IOException {
        ProcessNode node = cluster.nodes().get(index);
        cluster.awaitSafeToStop(index);
        node.kill();
        node.start();
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(500)).until(() -> {
            workload.change();
            return node.readiness().contains("\"reason\":\"ready\"");
        });
    }

    private Process start(ClientLanguage language, String program, Map<String, String> variables, String output)
            throws IOException {
        return start(clients.program(language, program, environmentWith(variables))
                .redirectOutput(Redirect.appendTo(directory.resolve(output).toFile())));
    }

    private Process start(ProcessBuilder program) throws IOException {
        Process process = program.start();
        var _ = this.<AutoCloseable>closing(process::destroyForcibly);
        return process;
    }

    private static void succeeded(Process process) throws IOException, InterruptedException {
        assertThat(process.waitFor(TIMEOUT) && process.exitValue() == 0).as("%s", clients.errors()).isTrue();
    }

    private static List<String> lines(String name) throws IOException {
        Path file = directory.resolve(name);
        return Files.exists(file)
                ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8).lines().toList()
                : List.of();
    }

    /** The programs that count, hold a lock and mirror a prefix, at the same time in several languages. */
    private final class Workload {

        private final List<ClientLanguage> languages = List.of(ClientLanguage.values());
        private final Entry visits;
        private final Map<String, String> config = new TreeMap<>();
        private final List<Process> finite = new ArrayList<>();

        /** Returns when the first program holds the lock. */
        Workload(Map<String, String> variables) throws IOException {
            direct.put("visits", "0", WriteOption.ttl(Duration.ofHours(1)), WriteOption.contentType("text/csv"));
            visits = direct.get("visits").orElseThrow();
            direct.keys("config/").forEach(direct::delete);
            IntStream.range(0, 40).forEach(_ -> change());
            for (ClientLanguage language : languages) {
                start(language, "Config", variables, "config" + language);
                finite.add(start(language, "Report", variables, "report"));
                finite.add(start(language, "Counter", variables, "counter"));
            }
            await().atMost(TIMEOUT).until(() -> !lines("report").isEmpty() || !isRunning());
        }

        boolean isRunning() {
            return finite.stream().anyMatch(Process::isAlive);
        }

        /** Changes a mirrored key. One value is too large for an event. */
        void change() {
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

        /** All programs append to one report, so its lines are in the order of time. */
        void assertExact() throws IOException {
            assertAll(finite.stream().map(program -> () -> succeeded(program)));
            assertThat(direct.get("visits").orElseThrow()).returns("" + VISITS * languages.size(), Entry::text)
                    .returns(visits.expiresAt(), Entry::expiresAt).returns("text/csv", Entry::contentType);
            List<Long> fences = lines("report").stream()
                    .map(line -> Long.valueOf(line.replaceFirst(".* ", ""))).toList();
            assertThat(fences).hasSize(PAGES * languages.size()).isSorted();
            assertThat(fences.stream().distinct()).hasSameSizeAs(languages);
            Set<String> expected = config.entrySet().stream().map(Object::toString).collect(Collectors.toSet());
            for (ClientLanguage language : languages) {
                await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(500)).untilAsserted(
                        () -> assertThat(lastState(language).equals(expected)).as("%s %s", language, clients.errors())
                                .isTrue());
            }
        }

        private Set<String> lastState(ClientLanguage language) throws IOException {
            return lines("config" + language).reversed().stream().limit(1)
                    .flatMap(line -> Stream.of(line.split(" "))).collect(Collectors.toSet());
        }
    }
}
