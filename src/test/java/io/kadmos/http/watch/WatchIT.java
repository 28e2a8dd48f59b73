package io.kadmos.http.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;
import io.kadmos.http.watch.EventReader.Message;

/** Tests watching keys on a real node, with token authentication. */
@Tag("long")
final class WatchIT {

    private static final int BATCH = 1_000;

    private static TokenFile tokens;
    private static RunningGateway gateway;

    @BeforeAll
    static void start() {
        tokens = TokenFile.create();
        gateway = RunningGateway.start("--kadmos.http.auth.mode=token", "--kadmos.http.auth.tokens-file="
                + tokens.path(), "--kadmos.http.max-followers=2", "--kadmos.http.share-per-address=100%",
                "--server.tomcat.max-connections=2");
    }

    @BeforeEach
    void awaitNoSubscribers() {
        await().atMost(Duration.ofSeconds(15)).until(() -> gateway.followers("stream") == 0);
    }

    @AfterAll
    static void stop() {
        gateway.close();
        tokens.delete();
    }

    @Test
    void streamsChangesAndResumesLater() throws IOException {
        String last;
        try (EventReader reader = follow("/kv/?prefix=users/&follow", TokenFile.ADMIN)) {
            put("/kv/users/1?ttl=1s", "x");
            put("/kv/others", "x");
            put("/kv/users/2", "x");
            assertThat(reader.next()).extracting(Message::event, Message::key).containsExactly("put", "users/1");
            assertThat(reader.next()).extracting(Message::event, Message::key).containsExactly("put", "users/2");
            gateway.send("DELETE", "/kv/users/2", "", TokenFile.ADMIN);
            assertThat(reader.next()).extracting(Message::event, Message::key).containsExactly("delete", "users/2");
            assertThat(reader.next()).extracting(Message::event, Message::key).containsExactly("expire", "users/1");
            last = reader.lastId();
        }
        put("/kv/users/3", "while nobody follows");
        try (EventReader reader = follow("/kv/?prefix=users/&follow&values=true", TokenFile.ADMIN,
                "Last-Event-ID: " + last)) {
            Message message = reader.next();
            while (!message.key().equals("users/3")) {
                message = reader.next(); // an event may be delivered more than once
            }
            assertThat(message.data().path("value").asString()).isEqualTo("d2hpbGUgbm9ib2R5IGZvbGxvd3M=");
        }
    }

    /** Uses more keys than a subscriber's buffer holds, and writes each key more often than it is delivered. */
    @Test
    void aSlowClientGetsTheLatestStateOfEveryKey() throws IOException {
        int keys = 2 * PendingChanges.MAX;
        int rounds = 6;
        try (EventReader reader = follow("/kv/?prefix=slow/&follow", TokenFile.ADMIN)) {
            for (int round = 1; round <= rounds; round++) {
                for (int first = 0; first < keys; first += BATCH) {
                    putMany(first, "x".repeat(round));
                }
            }
            Set<String> last = new HashSet<>();
            int events = 0;
            while (last.size() < keys) {
                Message message = reader.next();
                events++;
                if (message.data().path("bytes").asInt() == rounds) {
                    last.add(message.key());
                }
            }
            System.out.println("of " + rounds * keys + " changes a slow client was sent " + events);
            assertThat(events).isLessThan(rounds * keys);
        }
    }

    private static void putMany(int first, String value) {
        String lines = IntStream.range(first, first + BATCH)
                .mapToObj(i -> "{\"put\":\"slow/" + "k".repeat(200) + i + "\",\"text\":\"" + value + "\"}\n")
                .collect(Collectors.joining());
        String reply = gateway.send("POST", "/kv/", lines, TokenFile.ADMIN, "Content-Type: application/x-ndjson")
                .body();
        assertThat(reply.lines().filter(line -> line.contains("\"status\"")))
                .allMatch(line -> line.contains("\"status\":20")).hasSize(BATCH);
    }

    @Test
    void streamsOnlyReadableKeysWhileTheTokenIsValid() throws IOException {
        assertThat(gateway.get("/kv/users/1?follow", TokenFile.READER).statusCode()).isEqualTo(403);
        assertThat(gateway.get("/kv/?prefix=users&follow", TokenFile.READER).statusCode()).isEqualTo(403);
        assertThat(gateway.get("/kv/?follow").statusCode()).isEqualTo(401);
        try (EventReader reader = follow("/kv/?follow", TokenFile.READER)) {
            put("/kv/users/1", "x");
            put("/kv/readers/1", "x");
            assertThat(reader.next().key()).isEqualTo("readers/1");
            tokens.withdrawReader();
            assertThatThrownBy(() -> {
                while (true) {
                    put("/kv/readers/1", "x");
                    reader.next();
                }
            }).isInstanceOf(EOFException.class);
        }
    }

    /** A third connection is accepted once the first two are closed. */
    @Test
    void rejectsSubscribersBeyondTheLimit() throws IOException {
        try (EventReader one = follow("/kv/?follow", TokenFile.ADMIN);
                EventReader other = follow("/kv/a?follow", TokenFile.ADMIN)) {
            assertThat(gateway.get("/kv/a?follow", TokenFile.ADMIN).body()).contains("kadmos.http.max-followers");
            assertThat(one.status()).isEqualTo(other.status());
        }
        awaitNoSubscribers();
        follow("/kv/a?follow", TokenFile.ADMIN).close();
    }

    private static void put(String path, String value) {
        assertThat(gateway.put(path, value, TokenFile.ADMIN).statusCode()).isIn(201, 204);
    }

    private static EventReader follow(String path, String... headers) throws IOException {
        EventReader reader = EventReader.open(gateway.port("local.server.port"), path, headers);
        assertThat(reader.status()).isEqualTo("HTTP/1.1 200 ");
        return reader;
    }
}
