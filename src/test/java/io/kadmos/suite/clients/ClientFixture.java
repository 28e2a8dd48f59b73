package io.kadmos.suite.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.cli.Invocation;
import io.kadmos.client.KadmosClient;
import io.kadmos.testing.FaultyProxy;
import io.kadmos.testing.FreePorts;
import io.kadmos.testing.InitializedCluster;
import io.kadmos.testing.JavaCommand;
import io.kadmos.testing.ProcessNode;
import io.kadmos.testing.Tool;

/** One cluster with TLS and tokens, and one installation of the three clients, for all tests of the clients. */
abstract class ClientFixture {

    static final Duration TIMEOUT = Duration.ofMinutes(5);

    @TempDir
    static Path directory;
    static InstalledClients clients;
    static InitializedCluster cluster;
    /** A client of the test itself, which no fault reaches. */
    static KadmosClient direct;

    private final Queue<AutoCloseable> resources = new ConcurrentLinkedQueue<>();

    /** What a test does in one language. */
    @FunctionalInterface
    interface Scenario {

        void play(Run run) throws Exception;
    }

    @BeforeAll
    static void start() throws Exception {
        clients = new InstalledClients(directory);
        cluster = new InitializedCluster(directory);
        direct = cluster.client();
        for (ProcessNode node : cluster.nodes()) {
            node.start();
        }
        ClientDriver.saveAll(clients);
        ClientExamples.saveAll(clients);
        clients.install();
        for (ProcessNode node : cluster.nodes()) {
            node.awaitReady();
        }
        Path policies = Files.writeString(directory.resolve("policies.yaml"), PolicyKind.policiesFile());
        Invocation.of(cluster.environment(), "policy", "apply", "--retry-for=300", policies.toString()).succeeded();
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            direct.close();
            cluster.close();
        }
    }

    @AfterEach
    void closeResources() {
        assertAll(resources.stream().map(resource -> resource::close));
    }

    /** Closes the resource after the test. */
    <T extends AutoCloseable> T closing(T resource) {
        resources.add(resource);
        return resource;
    }

    /** Plays a scenario in all languages at the same time, because most of it is waiting. */
    void inEachLanguage(Scenario scenario) {
        Phaser meetings = new Phaser(ClientLanguage.values().length);
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            assertAll(Stream.of(ClientLanguage.values()).<Executable>map(language -> {
                Future<?> played = threads.submit(() -> {
                    try {
                        scenario.play(new Run(language, meetings, PolicyKind.NONE, null));
                        return language;
                    } finally {
                        meetings.arriveAndDeregister();
                    }
                });
                return () -> assertAll(language.name(), played::get);
            }).toList());
        }
    }

    /** Plays a scenario in all languages, without a policy and under each kind of policy that allows its requests. */
    void underEachPolicy(Predicate<PolicyKind> allows, Scenario scenario) {
        inEachLanguage(it -> {
            ClientDriver client = it.connect();
            for (PolicyKind policy : Stream.of(PolicyKind.values()).filter(allows).toList()) {
                assertAll(policy.name(), () -> scenario.play(new Run(it.language, it.meetings, policy, client)));
            }
        });
    }

    /** Starts a lone node of the last release, and returns its URL. */
    String startRelease() throws Exception {
        Path jar = releasedJar();
        ProcessNode node = new ProcessNode(directory.resolve(jar.getFileName()), FreePorts.draw(), List.of(
                "--server.address=127.0.0.1", "--kadmos.peer.bind-host=127.0.0.1", "--kadmos.storage.engine=memory"));
        resources.add(node::kill);
        node.startFrom(jar, JavaCommand.withoutCache());
        node.awaitReady();
        return "http://" + node.address();
    }

    /** The jar of the last release. */
    static Path releasedJar() throws Exception {
        Tool.Result build = Tool.named("bash").run(".ci/previous-release");
        assertThat(build.status()).as(build.output()).isZero();
        return Path.of(build.output().lines().toList().getLast());
    }

    /** The variables of the cluster, of which some are replaced. */
    static Map<String, String> environmentWith(Map<String, String> replacements) {
        Map<String, String> environment = new HashMap<>(cluster.environment());
        environment.putAll(replacements);
        return environment;
    }

    /** A scenario in one language. */
    final class Run {

        private final ClientLanguage language;
        private final Phaser meetings;
        private final PolicyKind policy;
        /** The program that serves several runs, because starting one takes longer than most scenarios. */
        private final @Nullable ClientDriver shared;
        private final String prefix;

        private Run(ClientLanguage language, Phaser meetings, PolicyKind policy, @Nullable ClientDriver shared) {
            this.language = language;
            this.meetings = meetings;
            this.policy = policy;
            this.shared = shared;
            this.prefix = (policy == PolicyKind.NONE ? "" : policy.prefix()) + UUID.randomUUID() + "/";
        }

        PolicyKind policy() {
            return policy;
        }

        boolean isJava() {
            return language == ClientLanguage.JAVA;
        }

        /** A key that no other run has. */
        String key(String name) {
            return prefix + name;
        }

        ClientDriver connect() throws IOException {
            return shared == null ? connect(Map.of()) : shared;
        }

        ClientDriver connect(String urls) throws IOException {
            return connect(Map.of("KADMOS_URL", urls));
        }

        ClientDriver connect(Map<String, String> variables) throws IOException {
            return closing(new ClientDriver(clients, language, environmentWith(variables)));
        }

        FaultyProxy proxy(int node, FaultyProxy.Script script) throws IOException {
            FaultyProxy proxy = closing(cluster.proxy(node));
            proxy.use(script);
            return proxy;
        }

        /** Waits for the other languages, and then takes a step once for all. */
        void meet(Runnable step) {
            meetings.arriveAndAwaitAdvance();
            if (isJava()) {
                step.run();
            }
        }
    }
}
