package io.kadmos.suite.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.http.RunningGateway;
import io.kadmos.platform.rocksdb.TestVolume;

/** Requests that free space, with an {@code Idempotency-Key}, on a volume that cannot store any value again. */
@Tag("long")
final class FreeingSpaceIT {

    private static final String VALUE = "x".repeat(50_000);
    private static final String HOLDER = "{\"ID\":\"me\",\"Info\":\"" + VALUE + "\"}";
    private static final int VOLUME_MEBIBYTES = 96;
    private static final int BALLAST_BYTES = (VOLUME_MEBIBYTES << 20) / 5;
    private static final int FREE_BYTES = 8 << 20;

    private record Freeing(String key, String method, String path, String body) {}

    private static final List<Freeing> REQUESTS = List.of(new Freeing("plain", "DELETE", "/kv/plain", ""),
            new Freeing("file", "DELETE", "/dav/file", ""), new Freeing("folder/file", "DELETE", "/dav/folder", ""),
            new Freeing("valued/", "DELETE", "/dav/valued", ""),
            new Freeing("guarded", "DELETE", "/kv/guarded?lockKey=lock&ID=me", ""),
            new Freeing("lock", "UNLOCK", "/kv/lock", "{\"ID\":\"me\"}"),
            new Freeing("lock2", "UNLOCK", "/kv/lock2", ""),
            new Freeing("value", "UNLOCK", "/kv/value", ""));

    @Test
    void eachSucceedsAndRecognizesItsRepetition(@TempDir Path directory) throws Exception {
        try (TestVolume volume = TestVolume.inMemory(directory, VOLUME_MEBIBYTES);
                RunningGateway node = RunningGateway.start("--kadmos.storage.engine=rocksdb",
                        "--kadmos.node.data-dir=" + directory, "--kadmos.node.name=alone")) {
            assertThat(node.send("MKCOL", "/dav/folder", "").statusCode()).isEqualTo(201);
            for (Freeing each : REQUESTS) {
                assertThat(node.send(each.key.startsWith("lock") ? "LOCK" : "PUT", "/kv/" + each.key, HOLDER)
                        .statusCode()).isIn(200, 201);
            }
            assertThat(node.put("/kv/kept", VALUE).statusCode()).isEqualTo(201);
            // A ballast that is still growing would take the space that the next step has just measured.
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> directory.resolve("kadmos.ballast").toFile().length() >= BALLAST_BYTES);
            await().atMost(Duration.ofMinutes(1)).until(() -> {
                Files.write(Files.createTempFile(directory, "neighbour", ""),
                        new byte[(int) Math.max(0, volume.freeBytes() - FREE_BYTES)]);
                return node.send("DELETE", "/kv/kept", "", "If-None-Match: *", "Idempotency-Key: rewrites")
                        .statusCode() == 503 && volume.freeBytes() <= FREE_BYTES;
            });

            assertThat(REQUESTS).allSatisfy(each -> {
                HttpResponse<String> first = node.send(each.method, each.path, each.body, "Idempotency-Key: once");
                assertThat(first.statusCode()).as(first.body()).isIn(200, 204);
                assertThat(node.get("/kv/" + each.key).statusCode()).isEqualTo(404);
                assertThat(node.send(each.method, each.path, each.body, "Idempotency-Key: once").headers()
                        .firstValue("Idempotent-Replayed")).hasValue("true");
            });
        }
    }
}
