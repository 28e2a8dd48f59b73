package io.kadmos.suite.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.cli.Invocation;
import io.kadmos.format.Json;
import io.kadmos.http.TokenFile;
import io.kadmos.testing.FaultyProxy;
import io.kadmos.testing.InitializedCluster;
import io.kadmos.testing.JavaCommand;
import io.kadmos.testing.ProcessNode;
import io.kadmos.testing.Script;
import io.kadmos.testing.Tool;

/**
 * Runs real programs against three nodes from {@code kadmos init}, with the configurations from the recipes page. Each
 * program stores at least 8 MiB through one node, and reads it through another. Node b is behind the documented nginx
 * configuration, with TLS on both sides.
 */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class RecipesIT {

    private static final int LARGE_BYTES = 8 << 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Path CLIENTS = Path.of("src/test/resources/clients").toAbsolutePath();
    private static final String MAVEN = "'" + Path.of("mvnw").toAbsolutePath() + "' -B -ntp";
    /** The provisioner fails if another run is inside it, and stays inside until the file "finish" exists. */
    private static final String RESOURCES = """
            variable "run" {}
            resource "terraform_data" "large" {
              input = sensitive(file("../large.txt"))
            }
            resource "terraform_data" "exclusive" {
              triggers_replace = var.run
              provisioner "local-exec" {
                command = "mkdir ../inside && until [ -e ../finish ]; do sleep 0.1; done && rmdir ../inside"
              }
            }
            output "run" { value = terraform_data.exclusive.triggers_replace }
            """;

    @TempDir
    private static Path clusterDirectory;
    private static InitializedCluster cluster;
    private static @Nullable Nginx proxy;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start() throws Exception {
        String tokens = Stream.of("tofu", "maven", "ccache", "clients")
                .map(name -> TokenFile.token(name, name + "/", "read, write")).collect(Collectors.joining())
                + TokenFile.token("operator", "", "read, write, delete, admin")
                + TokenFile.token("files", "files/", "read, write, delete");
        Path policies = Files.writeString(clusterDirectory.resolve("policies.yaml"),
                Pattern.compile("Policy: `(.*)`").matcher(Files.readString(Path.of("docs/recipes.md"))).results()
                        .map(policy -> policy.group(1)).collect(Collectors.joining(", ", "policies: [", "]")));
        cluster = new InitializedCluster(clusterDirectory);
        for (ProcessNode node : cluster.nodes()) {
            Files.writeString(fromInit(node.name() + "/tokens.yaml"), tokens, StandardOpenOption.APPEND);
            node.environment().put("KADMOS_HTTP_REQUESTDEADLINE", "20s");
            node.start();
        }
        for (ProcessNode node : cluster.nodes()) {
            node.awaitReady();
        }
        Invocation applied = Invocation.of(cluster.environment(), "policy", "apply", policies.toString());
        assertThat(applied.exitCode()).as(applied.err()).isZero();
    }

    private static Path fromInit(String file) {
        return clusterDirectory.resolve("kadmos-cluster").resolve(file);
    }

    @AfterAll
    static void stop() {
        if (proxy != null) {
            proxy.close();
        }
        cluster.close();
    }

    @Test
    void mavenDeploysAndResolvesAnArtifact() throws Exception {
        List<String> xml = recipe("Maven repository", "a");
        Files.writeString(directory.resolve("settings.xml"), "<settings>" + xml.getFirst() + "</settings>");
        write("library/pom.xml", pom("library", xml.getLast()));
        write("library/target/classes/large.bin", random(LARGE_BYTES));
        write("user/pom.xml", pom("user", recipe("Maven repository", "b").getLast() + """
                <dependencies><dependency>
                  <groupId>example</groupId><artifactId>library</artifactId><version>1-SNAPSHOT</version>
                </dependency></dependencies>"""));
        String maven = MAVEN + " -gs settings.xml -Dmaven.repo.local=\"$PWD/local\""
                + " -Dmaven.repo.local.tail=\"$HOME/.m2/repository\"";

        run("maven", trustInJava() + maven + " -f library jar:jar deploy:deploy\n" + maven + " -f user jar:jar");

        assertThat(directory.resolve("local/example/library/1-SNAPSHOT/library-1-SNAPSHOT.jar"))
                .hasSameBinaryContentAs(directory.resolve("library/target/library-1-SNAPSHOT.jar"));
        assertThat(largestValue("maven")).isGreaterThan(LARGE_BYTES);

        assertThat(run("maven", trustInJava() + """
                deploy() {
                  echo $2 > release.jar
                  %s -f library deploy:deploy-file -Dfile=$PWD/release.jar -DgroupId=example -DartifactId=release \\
                    -Dversion=$1 -DrepositoryId=kadmos -Durl=%s/kv/maven/releases
                }
                deploy 1 first
                if deploy 1 changed; then exit 1; fi
                deploy 2 changed
                """.formatted(maven, url("a")))).contains("409");
    }

    @Test
    void aDestroyedStateIsRevertedAndItsHistoryCanBeCleared() throws Exception {
        Tool.named("tofu");
        List<String> recipe = recipe("OpenTofu and Terraform", "a");
        write("main.tf", recipe.getFirst().replace("prod", "test") + "resource \"terraform_data\" \"kept\" {}\n");

        assertThat(run("operator", recipe.getLast() + """
                kadmos() { KADMOS_URL=%s "$JAVA" -XX:TieredStopAtLevel=1 -jar '%s' "$@"; }
                tofu destroy -auto-approve
                kadmos revert tofu/test/state $(kadmos history tofu/test/state | awk 'NR == 2 { print $1 }')
                tofu plan -detailed-exitcode
                kadmos usage
                if echo n | kadmos delete --prefix history/tofu/test/; then exit 1; fi
                kadmos delete --prefix history/tofu/test/ --yes
                kadmos history tofu/test/state
                """.formatted(url("b"), ProcessNode.jar())))
                .contains("No changes", "quota,write-once", "Deleted 2 keys", "no earlier values");
    }

    /** On a slow machine, an attempt can exceed the recipe's timeout, and the next compilation is then a miss. */
    @Test
    void ccacheSharesAnObjectFileOf20Megabytes() throws Exception {
        write("main.c", "char large[20000000] = {1};\n");

        try (Nginx writer = ccacheProxy("writer", url("a")); Nginx reader = ccacheProxy("reader", url("b"))) {
            await().atMost(TIMEOUT).pollInSameThread().untilAsserted(() -> {
                compile(writer, "mv main.o first.o");
                assertThat(largestValue("ccache")).isGreaterThan(20_000_000);
            });
            await().atMost(TIMEOUT).pollInSameThread().untilAsserted(() -> assertThat(
                    compile(reader, "ccache --print-stats")).contains("remote_storage_hit\t1"));
        }

        assertThat(directory.resolve("main.o")).hasSameBinaryContentAs(directory.resolve("first.o"));
    }

    @Test
    void ccacheGivesUpAfterOneRequestWithoutAQuorum() throws Exception {
        write("main.c", "int small;\n");
        AtomicInteger requests = new AtomicInteger();
        try (FaultyProxy alone = new FaultyProxy(cluster.url(0).getPort());
                Nginx local = ccacheProxy("local", alone.url())) {
            alone.use(exchange -> {
                requests.incrementAndGet();
                Thread.sleep(Duration.ofSeconds(5));
                exchange.respond(503, "text/plain", "no quorum");
            });

            assertThat(compile(local, "ccache --print-stats")).contains("remote_storage_error\t1");
        }
        assertThat(requests).hasValueLessThanOrEqualTo(1);
    }

    private Nginx ccacheProxy(String name, String upstream) throws IOException {
        Tool.named("ccache");
        Tool.named("gcc");
        return new Nginx(Tool.named("nginx"), Files.createDirectory(directory.resolve(name)),
                recipe("ccache", "a").getFirst().replace(url("a"), upstream).replace("/etc/nginx/kadmos-ca.crt",
                        fromInit("ca.crt").toString()));
    }

    /** Compiles with an empty local cache. */
    private String compile(Nginx local, String nextCommand) throws Exception {
        return run("ccache", "export CCACHE_NOCOMPRESS=1 CCACHE_DIR=$(mktemp -d -p $PWD)\n"
                + recipe("ccache", "a").getLast().replace(":8000", ":" + local.documentedPort()) + nextCommand);
    }

    @Test
    void rcloneSynchronizesAFolder() throws Exception {
        Tool.named("rclone");
        write("photos/large.bin", random(LARGE_BYTES));
        write("photos/a <b> & 100%/+#?;'.txt", "odd name");
        write("photos/empty", "");
        write("photos/changed", "one");
        write("photos/report", "first");
        Files.setLastModifiedTime(write("photos/draft", "final"), FileTime.from(Instant.now().minusSeconds(60)));
        write("photos/old/deep/removed", "x");
        run("files", recipe("rclone", "a").getFirst());

        Files.setLastModifiedTime(write("photos/changed", "two"), FileTime.from(Instant.now().plusSeconds(60)));
        run("files", "mv photos/draft photos/report");
        String output = run("files", "rm -r photos/old\n" + recipe("rclone", "b").getFirst() + """
                rclone sync kadmos:photos copy
                diff -r photos copy
                rclone move kadmos:photos kadmos:moved
                rclone check --download photos kadmos:moved
                [ "$(rclone cat kadmos:replaced/changed)" = one ]
                rclone purge kadmos:
                """);

        assertThat(output).doesNotContain("ERROR");
        assertThat(directory.resolve("copy/large.bin")).hasSize(LARGE_BYTES);
        assertThat(largestValue("files")).as("all keys are deleted").isEqualTo(-1);
    }

    @Test
    void aGeneratedTypeScriptClientWorks() throws Exception {
        Tool.named("tsc");
        Tool.named("node");
        Files.copy(CLIENTS.resolve("round-trip.ts"), directory.resolve("round-trip.ts"));
        assertThat(run("clients", generate("TypeScript") + """
                tsc --target es2020 --module commonjs round-trip.ts
                NODE_EXTRA_CA_CERTS=$KADMOS_CA_FILE node round-trip.js %s
                """.formatted(url("b")))).contains("round trip complete");
    }

    @Test
    void aGeneratedGoClientLocksGuardsAWriteAndCounts() throws Exception {
        Tool.named("go");
        Files.copy(CLIENTS.resolve("round-trip.go"), directory.resolve("round-trip.go"));

        assertThat(run("operator", generate("Go") + """
                export GOCACHE=$PWD/cache GOPATH=$PWD/go GOPROXY=off
                go mod init example
                SSL_CERT_FILE=$KADMOS_CA_FILE go run round-trip.go %s
                """.formatted(url("b")))).contains("round trip complete");
    }

    @Test
    void aGeneratedJavaClientWorksAndRepeatsNoWrite() throws Exception {
        write("RoundTrip.java", Files.readString(CLIENTS.resolve("RoundTrip.java.txt")).replace(
                "// The recipe creates the client here.",
                codeBlocks("docs/reference/generated-clients.md", "Java", "b").getLast()));
        assertThat(run("clients", generate("Java") + """
                %s -q -f client dependency:build-classpath -Dmdep.outputFile="$PWD/classpath"
                mv RoundTrip.java client/src/main/java
                "$JAVA" -XX:TieredStopAtLevel=1 -cp "$(cat classpath)" client/src/main/java/RoundTrip.java
                """.formatted(MAVEN))).contains("round trip complete");
    }

    @Test
    void tofuNamesALockAddressThatIsTheAddressOfTheState() throws Exception {
        Tool.named("tofu");
        String backend = recipe("OpenTofu and Terraform", "b").getFirst().replace("prod/", "shared/");
        write("b/main.tf", backend + "output \"kept\" { value = 42 }\n");
        write("a/main.tf", backend.replace("kv/tofu/shared/lock", "kv/tofu/shared/state"));
        run("tofu", apply("b", ""));
        try (Script refused = start("tofu", apply("a", ""))) {
            assertThat(refused.process().waitFor(TIMEOUT)).isTrue();
            assertThat(refused.output()).contains("Error acquiring the state lock", "lock_address");
        }
    }

    /** Runs last, because it kills a node. */
    @Test
    @Order(Integer.MAX_VALUE)
    void concurrentTofuRunsExcludeEachOtherWhileANodeIsKilled() throws Exception {
        Tool.named("tofu");
        write("large.txt", Base64.getEncoder().encodeToString(random(LARGE_BYTES / 2)));
        for (String node : List.of("a", "b", "c")) {
            write(node + "/main.tf", recipe("OpenTofu and Terraform", node).getFirst() + RESOURCES);
        }
        try (Script first = start("tofu", apply("a", ""))) {
            await().atMost(TIMEOUT)
                    .until(() -> Files.exists(directory.resolve("inside")) || !first.process().isAlive());
            assertThat(first.process().isAlive()).as(first.output()).isTrue();
            assertLockedOut("c");
            cluster.nodes().getLast().kill();
            assertLockedOut("b");
            try (Script second = start("tofu", apply("b", "-lock-timeout=5m"))) {
                await().atMost(TIMEOUT).until(() -> second.output().contains("Acquiring state lock"));
                write("finish", "");
                assertThat(first.succeed()).contains("2 added, 0 changed, 0 destroyed");
                assertThat(second.succeed()).as("it sees the first state").contains("1 added, 0 changed, 1 destroyed");
            }
        }
        assertThat(largestValue("tofu")).isGreaterThan(LARGE_BYTES);
        assertThat(run("tofu", """
                export TF_HTTP_PASSWORD=$KADMOS_TOKEN
                export TF_HTTP_CLIENT_CA_CERTIFICATE_PEM=$(< "$KADMOS_CA_FILE")
                tofu -chdir=a output run
                """)).contains("\"b\"");
    }

    private void assertLockedOut(String node) throws Exception {
        try (Script refused = start("tofu", apply(node, ""))) {
            assertThat(refused.process().waitFor(TIMEOUT)).isTrue();
            assertThat(refused.output()).contains("Error acquiring the state lock", "already locked");
        }
    }

    private static String apply(String node, String options) throws IOException {
        return "cd %s\nexport TF_VAR_run=%s TF_CLI_ARGS=-no-color TF_CLI_ARGS_apply='%s'\n%s".formatted(node, node,
                options, recipe("OpenTofu and Terraform", node).getLast());
    }

    /** The documented command that generates a client. */
    private static String generate(String language) throws IOException {
        Path generator = ProcessNode.jar().resolveSibling("tools/openapi-generator-cli.jar");
        assumeTrue(Files.exists(generator), generator + " is missing; the profile long provides it");
        return trustInJava() + codeBlocks("docs/reference/generated-clients.md", language, "a").getFirst()
                .replace("openapi-generator-cli",
                        "\"$JAVA\" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -jar '" + generator + "'");
    }

    private static String trustInJava() throws IOException {
        return recipe("Trusting the cluster in Java", "a").getFirst();
    }

    /** Every certificate has the name localhost, and nginx verifies only names. */
    private static String url(String node) throws IOException {
        URI direct = cluster.url("abc".indexOf(node));
        if (!node.equals("b")) {
            return direct.toString().replace("127.0.0.1", "localhost");
        }
        if (proxy == null) {
            String documented = ProxyConfiguration.nginxWithTls(List.of(direct.getAuthority()),
                    fromInit(direct.getHost() + "/tls.pem"), fromInit("ca.crt"));
            // This nginx has no other node to try if a busy machine delays a handshake.
            proxy = new Nginx(Tool.named("nginx"), clusterDirectory,
                    documented.replaceFirst("proxy_connect_timeout .*", ""));
        }
        return "https://localhost:" + proxy.documentedPort() + "/kadmos";
    }

    /** The code blocks of a section of the recipes page, pointed at a node. */
    private static List<String> recipe(String heading, String node) throws IOException {
        return codeBlocks("docs/recipes.md", heading, node);
    }

    private static List<String> codeBlocks(String page, String heading, String node) throws IOException {
        String section = Files.readString(Path.of(page)).split("\n## " + heading + "\n", 2)[1].split("\n## ", 2)[0];
        String url = url(node);
        return Pattern.compile("(?s)```\\w+\n(.*?)```").matcher(section).results()
                .map(block -> block.group(1).replaceAll("(http://localhost|https://host-0):8080", url)).toList();
    }

    private static String pom(String artifact, String rest) {
        return """
                <project>
                  <modelVersion>4.0.0</modelVersion>
                  <groupId>example</groupId><artifactId>%s</artifactId><version>1-SNAPSHOT</version>
                  %s
                </project>""".formatted(artifact, rest);
    }

    /** The size of the largest value in a folder; -1 if there is none. */
    private static long largestValue(String folder) {
        Invocation listing = Invocation.of(cluster.environment(), "list", folder + "/", "--json");
        assertThat(listing.exitCode()).as(listing.err()).isZero();
        return new String(listing.bytes(), StandardCharsets.UTF_8).lines()
                .mapToLong(line -> Json.parse(line).orElseThrow().number("bytes")).max().orElse(-1);
    }

    private String run(String token, String script) throws Exception {
        return start(token, script).succeed();
    }

    private Script start(String token, String script) throws IOException {
        return Script.start(directory, Map.of("KADMOS_TOKEN", "the-token-of-" + token, "CHECKPOINT_DISABLE", "1",
                "RCLONE_CONFIG", directory.resolve("rclone.conf").toString(), "MAVEN_OPTS", "-XX:TieredStopAtLevel=1",
                "KADMOS_CA_FILE", fromInit("ca.crt").toString(), "JAVA_HOME", JavaCommand.home(),
                "JAVA", JavaCommand.tool("java").words().getFirst()), script);
    }

    private Path write(String file, String content) throws IOException {
        return write(file, content.getBytes(StandardCharsets.UTF_8));
    }

    private Path write(String file, byte[] content) throws IOException {
        Files.createDirectories(directory.resolve(file).getParent());
        return Files.write(directory.resolve(file), content);
    }

    private static byte[] random(int length) {
        byte[] bytes = new byte[length];
        new Random(1).nextBytes(bytes);
        return bytes;
    }
}
