package io.kadmos.http.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.http.RunningGateway;
import io.kadmos.http.watch.EventReader.Message;

/** Tests streams that begin with the current keys, on a real node. */
final class InitialKeysIT {

    private static RunningGateway node;

    @BeforeAll
    static void start() {
        node = RunningGateway.start();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @CsvSource({"one/a?, one/a", "?prefix=many/&, many/a"})
    void sendsTheCurrentKeysThenSyncedThenTheChanges(String watched, String key) throws IOException {
        node.put("/kv/" + key, "hi");
        try (EventReader reader = follow("/kv/" + watched + "follow&initial&values=true")) {
            assertThat(reader.headers()).containsEntry("Kadmos-Initial", "true");
            assertThat(reader.next().data().path("value").asString()).isEqualTo("aGk=");
            assertThat(reader.next().event()).isEqualTo("synced");

            node.send("DELETE", "/kv/" + key, "");

            assertThat(Stream.generate(() -> next(reader).event()).dropWhile("put"::equals).findFirst())
                    .contains("delete");
        }
    }

    @Test
    void aClientThatDisconnectsAmongTheCurrentKeysEndsWithExactlyTheCurrentKeys() throws IOException {
        Set<String> current = new TreeSet<>(IntStream.range(1_000, 1_700).mapToObj(i -> "large/" + i).toList());
        node.send("POST", "/kv/", current.stream().map(key -> "{\"put\":\"" + key + "\",\"text\":\"\"}")
                .collect(Collectors.joining("\n")), "Content-Type: application/x-ndjson");
        Set<String> mirror = new TreeSet<>();
        List<String> events = new ArrayList<>();
        String id = "";

        for (int round = 0; !events.contains("synced") || !mirror.equals(current); round++) {
            try (EventReader reader = follow("/kv/?prefix=large/&follow&initial", "Last-Event-ID: " + id)) {
                for (int i = 0; i < 1_000 && !(events.contains("synced") && mirror.equals(current))
                        && (round > 2 || i < 150); i++) {
                    Message message = reader.next();
                    events.add(message.event());
                    var _ = message.event().equals("put") ? mirror.add(message.key()) : mirror.remove(message.key());
                }
                id = reader.lastId();
            }
            if (round < 3) {
                node.send("DELETE", "/kv/large/" + (1_000 + round), "");
                node.put("/kv/large/0" + round, "");
                current.remove("large/" + (1_000 + round));
                current.add("large/0" + round);
            }
        }

        assertThat(events).containsOnlyOnce("synced").doesNotContain("reset");
    }

    @Test
    void beginsAgainWithAResetIfTheIdIsExpiredOrOfOtherKeys() throws IOException {
        node.put("/kv/reset/a", "");
        String ofOtherKeys = lastIdAfterSync("/kv/?prefix=other/&follow&initial");
        String expired = "2-0000000000000001" + lastIdAfterSync("/kv/?prefix=reset/&follow&initial").substring(18);

        for (String id : List.of(ofOtherKeys, expired, "1" + ofOtherKeys.substring(1, 18))) {
            try (EventReader reader = follow("/kv/?prefix=reset/&follow&initial", "Last-Event-ID: " + id)) {
                assertThat(List.of(reader.next().event(), reader.next().key(), reader.next().event()))
                        .containsExactly("reset", "reset/a", "synced");
            }
        }
        assertThat(node.get("/kv/?follow&since=" + ofOtherKeys).statusCode()).isEqualTo(400);
        assertThat(node.get("/kv/?follow&initial&since=" + ofOtherKeys + "-" + "_".repeat(600)).statusCode())
                .isEqualTo(400);
    }

    @Test
    void continuesACatchUpOnlyForTheSameKeysAndInTheSameCluster() throws IOException {
        String id;
        try (EventReader reader = follow("/kv/?prefix=cut/&follow")) {
            reader.message();
            id = reader.lastId();
        }
        IntStream.range(10, 40).forEach(i -> node.put("/kv/cut/" + i, ""));
        try (EventReader reader = follow("/kv/?prefix=cut/&follow&since=" + id)) {
            var _ = Stream.generate(() -> next(reader).key()).anyMatch("cut/29"::equals);
            id = reader.lastId();
        }

        try (EventReader same = follow("/kv/?prefix=cut/&follow&since=" + id);
                EventReader wider = follow("/kv/?prefix=cut&follow&since=" + id)) {
            assertThat(same.next().key()).isEqualTo("cut/30");
            assertThat(wider.next().key()).isEqualTo("cut/10");
        }
        String ofOtherCluster = id.substring(0, 17) + (id.charAt(17) == '0' ? '1' : '0') + id.substring(18);
        for (String unknown : List.of(ofOtherCluster, id.replace(".0", ".7"))) {
            assertThat(node.get("/kv/?prefix=cut/&follow&since=" + unknown).statusCode()).as(unknown).isEqualTo(410);
        }
        assertThat(node.get("/kv/?prefix=cut/&follow&since=" + id + "_".repeat(700)).statusCode()).isEqualTo(400);
    }

    private static String lastIdAfterSync(String path) throws IOException {
        try (EventReader reader = follow(path)) {
            var _ = Stream.generate(() -> next(reader).event()).anyMatch("synced"::equals);
            return reader.lastId();
        }
    }

    private static Message next(EventReader reader) {
        try {
            return reader.next();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static EventReader follow(String path, String... headers) throws IOException {
        return EventReader.open(node.port("local.server.port"), path, headers);
    }
}
