package io.kadmos.suite.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.dht.id.Key;
import io.kadmos.http.TokenFile;
import io.kadmos.platform.rocksdb.StoredRows;
import io.kadmos.testing.Command;
import io.kadmos.testing.FreePorts;
import io.kadmos.testing.ProcessNode;
import io.kadmos.testing.StoredAccess;

/** Tests a single node with one corrupt row. No other replica can repair the row, so an operator must decide. */
@Tag("long")
final class DamagedRecordIT {

    private static final List<String> SOUND = IntStream.range(0, 20).mapToObj(i -> "key-" + i).toList();
    private static final String DECISION = "operator discarded the corrupt copies of a key";

    private final JsonMapper json = new JsonMapper();

    @TempDir
    private Path directory;

    @Test
    void rejectsAndListsTheKeyUntilAnOperatorDiscardsIt() throws Exception {
        ProcessNode node = new ProcessNode(directory.resolve("damaged"), FreePorts.draw(),
                List.of(StoredAccess.settings(directory, "--kadmos.peer.bind-host=127.0.0.1")));
        try (AutoCloseable _ = node::kill) {
            node.start();
            node.awaitReady();
            StoredAccess.store(node);
            for (String key : SOUND) {
                assertThat(node.put(key, "value of " + key)).isEqualTo(201);
            }
            assertThat(node.put("color", "turquoise")).isEqualTo(201);
            node.terminate();
            StoredRows.corrupt(directory.resolve("damaged/data/db"), "turquoise");
            node.start();
            node.awaitReady();

            assertThat(node.get("color").statusCode()).isEqualTo(503);
            assertThat(node.put("color", "too early")).isEqualTo(503);
            exportsAllOthers(node);
            failsTheTransferAfterAllReadableKeys(node);
            assertThat(node.cluster("/damaged")).hasToString("{\"keys\":[\"color\"],\"unlisted\":[],\"next\":null}");

            assertThat(Command.start(directory, List.of(node), "status").succeeded())
                    .contains("Warning: damaged has 1 corrupt key that");
            giveUp(node);
            assertThat(node.get("color").statusCode()).isEqualTo(404);
            assertThat(node.put("color", "green")).isEqualTo(201);
            assertThat(node.get("color").body()).isEqualTo("green");
            assertThat(node.cluster("/damaged").get("keys")).isEmpty();
            StoredAccess.verify(node);
        }
    }

    private void exportsAllOthers(ProcessNode node) throws Exception {
        List<JsonNode> lines = node.send(node.request("/cluster/export?partial"), BodyHandlers.ofString()).body()
                .lines()
                .map(json::readTree).toList();
        assertThat(lines.subList(1, lines.size() - 1))
                .allSatisfy(line -> assertThat(line.get("value").binaryValue()).asString(StandardCharsets.UTF_8)
                        .isEqualTo("value of " + line.get("key").asString()))
                .map(line -> line.get("key").asString()).containsExactlyInAnyOrderElementsOf(SOUND);
        assertThat(lines.getLast())
                .hasToString("{\"keys\":" + SOUND.size() + ",\"missing\":1,\"damaged\":[\"color\"]}");
    }

    private static void failsTheTransferAfterAllReadableKeys(ProcessNode node) throws IOException {
        String lastLine = "{\"keys\":" + SOUND.size() + ",\"missing\":1,\"damaged\":[\"color\"]}\n";
        assertThat(export(node, "HTTP/1.1")).contains(lastLine).doesNotEndWith("\r\n0\r\n\r\n");
        String[] response = export(node, "HTTP/1.0").split("\r\n\r\n", 2);
        assertThat(response[1]).endsWith(lastLine);
        assertThat(response[0]).contains("Content-Length: " + (response[1].length() + 1));
    }

    private static String export(ProcessNode node, String protocol) throws IOException {
        URI uri = node.request("/cluster/export").build().uri();
        try (Socket socket = new Socket(uri.getHost(), uri.getPort())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(("GET /cluster/export " + protocol + "\r\n" + TokenFile.ADMIN
                    + "\r\nHost: localhost\r\nConnection: close\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static void giveUp(ProcessNode node) throws Exception {
        String keys = "{\"keys\":[\"color\"]}";
        assertThat(node.post("/cluster/damaged", keys).statusCode()).as("without confirmation").isEqualTo(409);
        assertThat(node.output()).doesNotContain(DECISION);

        String clusterId = node.cluster("").at("/cluster/id").asString();
        assertThat(node.post("/cluster/damaged?confirm=" + clusterId, keys).body())
                .isEqualTo("{\"kept\":[],\"lost\":[\"color\"],\"undecided\":[]}");
        node.awaitOutput(DECISION + ": key=" + Key.of("color").id() + " value=lost");
    }
}
