package io.kadmos.suite.installation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.cli.Invocation;
import io.kadmos.http.RunningGateway;
import io.kadmos.testing.FreePorts;
import io.kadmos.testing.Tool;

/** Imports what a real etcdctl exports. */
@Tag("long")
final class EtcdImportIT {

    private final String url = "http://127.0.0.1:" + FreePorts.draw();

    @Test
    void importsARangeButNoTruncatedOneAndNoLeaseAsPermanent(@TempDir Path directory) throws Exception {
        Tool.named("etcd").run("--version").succeeded();
        String peers = "http://127.0.0.1:" + FreePorts.draw();
        Process etcd = new ProcessBuilder("etcd", "--data-dir=" + directory.resolve("etcd"), "--unsafe-no-fsync",
                "--listen-client-urls=" + url, "--advertise-client-urls=" + url, "--listen-peer-urls=" + peers,
                "--initial-advertise-peer-urls=" + peers, "--initial-cluster=default=" + peers)
                .redirectErrorStream(true).redirectOutput(directory.resolve("log").toFile()).start();
        try (RunningGateway node = RunningGateway.start("--kadmos.http.request-deadline=9s")) {
            await().atMost(Duration.ofMinutes(5)).untilAsserted(() -> etcdctl("put", "/app/a b", "one"));
            etcdctl("put", "/app/empty", "");
            etcdctl("put", "/app/leased", "two", "--lease=" + etcdctl("lease", "grant", "3600").split(" ", 3)[1]);
            Map<String, String> kadmos = Map.of("KADMOS_URL", "http://127.0.0.1:" + node.port("local.server.port"));
            Path file = directory.resolve("keys.json");

            Files.writeString(file, etcdctl("get", "--prefix", "/app/", "-w", "json", "--limit=1"));
            assertThat(Invocation.of(kadmos, "import", file.toString(), "--skip").err()).contains("1 of 3 keys");
            Files.writeString(file, etcdctl("get", "--prefix", "/app/", "-w", "json"));
            assertThat(Invocation.of(kadmos, "import", file.toString()).err()).contains("/app/leased", "--lease-ttl");
            assertThat(node.get("/kv/").body()).doesNotContain("/app/");

            assertThat(Invocation.of(kadmos, "import", file.toString(), "--lease-ttl=1h", "--json").json()
                    .number("imported")).isEqualTo(3);
            assertThat(node.get("/kv//app/a%20b").body() + node.get("/kv//app/empty").body()).isEqualTo("one");
            assertThat(node.get("/kv//app/leased").headers().firstValue("Kadmos-Expires-At")).isPresent();
            assertThat(node.get("/kv//app/empty").headers().firstValue("Kadmos-Expires-At")).isEmpty();

            String export = Files.move(file, directory.resolve("export.json")).toString();
            for (String filter : List.of("[.kvs[] | select(.lease | not)]", ".kvs |= map(select(.lease | not))")) {
                Files.writeString(file, Tool.named("jq").run(filter, export).succeeded());
                Invocation.of(kadmos, "import", file.toString(), "--strip-prefix=/").succeeded();
                assertThat(Invocation.of(kadmos, "list", "app/").succeeded().lines()).containsExactly("app/a b",
                        "app/empty");
            }
        } finally {
            etcd.destroyForcibly().waitFor();
        }
    }

    private String etcdctl(String... arguments) throws IOException, InterruptedException {
        return Tool.named("etcdctl").run(Stream
                .concat(Stream.of("--endpoints=" + url, "--dial-timeout=1m", "--command-timeout=1m"),
                        Stream.of(arguments))
                .toArray(String[]::new)).succeeded();
    }
}
