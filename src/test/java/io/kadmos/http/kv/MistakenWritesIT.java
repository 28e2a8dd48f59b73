package io.kadmos.http.kv;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.access.AuditLog;
import io.kadmos.http.RunningGateway;
import io.kadmos.http.UnconfirmedWrites;

/** A write that is repeated or meant differently gets a status that says so. */
final class MistakenWritesIT {

    private static final UnconfirmedWrites WRITES = new UnconfirmedWrites();

    @AutoClose
    private static RunningGateway node;

    @BeforeAll
    static void start() {
        node = WRITES.start();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            520 | POST   | /kv/k?add=1               | ''                        |
            520 | POST   | /kv/k?append              | 2                         |
            520 | POST   | /kv/k?touch&ttl=1h        | ''                        |
            520 | PATCH  | /kv/k                     | 2 | Content-Type: application/merge-patch+json
            520 | PUT    | /kv/new                   | 2                         | If-None-Match: *
            520 | POST   | /kv/k                     | 2                         | If-Match: *
            520 | DELETE | /kv/k                     | ''                        | If-Match: *
            520 | PUT    | /dav/new                  | 2                         | If-None-Match: *
            520 | COPY   | /kv/k                     | ''                        | Overwrite: F
            520 | POST   | /txn                      | {"then":[{"delete":"k"}]} |
            503 | POST   | /txn                      | {"then":[{"get":"k"}]}    |
            503 | PUT    | /kv/k                     | 2                         |
            503 | DELETE | /kv/k                     | ''                        |
            503 | COPY   | /kv/k                     | ''                        | Overwrite: T
            503 | POST   | /kv/k?lockKey=lock&ID=me  | 2                         |
            503 | POST   | /kv/new?lockKey=lock&ID=me | 2                        |
            503 | LOCK   | /kv/new?lease             | me                        |
            503 | POST   | /kv/new?lock              | me                        |
            503 | UNLOCK | /kv/lock                  | {"ID":"me"}               |
            """)
    void anUnknownOutcomeGets520OnlyIfARepetitionWouldDoHarm(int status, String method, String target, String body,
            String header) {
        for (boolean isKeyed : new boolean[]{false, true}) {
            node.put("/kv/k", "1");
            node.send("DELETE", "/kv/new", "");
            node.send("LOCK", "/kv/lock", "{\"ID\":\"me\"}");
            WRITES.loseNextConfirmation();
            HttpResponse<String> response = node.send(method, target, body, Stream.concat(Stream.ofNullable(header),
                    Stream.of("Destination: /kv/new", (isKeyed ? "Idempotency-Key: " : "X: ") + UUID.randomUUID()))
                    .toArray(String[]::new));

            int expected = isKeyed ? 503 : status;
            assertThat(response.statusCode()).as(response.body()).isEqualTo(expected);
            assertThat(response.body()).contains("outcome-unknown", "\"status\":" + expected);
            assertThat(response.headers().firstValue("Retry-After")).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"PUT, /kv/reused, 1", "POST, /kv/reused, 1", "PUT, /dav/reused, 1", "PUT, /kv/reused, 1500000",
            "PUT, /dav/reused, 1500000"})
    void rejectsAnotherValueWithAUsedIdempotencyKeyWhileTheKeyHasTheFirst(String method, String path, int size) {
        String once = "Idempotency-Key: " + UUID.randomUUID();
        String start = "x".repeat(size);
        int created = node.send(method, path, start + "a", once).statusCode();

        for (String other : new String[]{start + "b", "shorter"}) {
            HttpResponse<String> refused = node.send(method, path, other, once);
            assertThat(refused.statusCode()).isEqualTo(422);
            assertThat(refused.body()).contains("idempotency-key-reused", "not-applied");
            assertThat(node.stream(method, path, other.getBytes(US_ASCII), once).statusCode()).isEqualTo(422);
        }
        assertThat(node.send(method, path, start + "a", once).statusCode()).isEqualTo(created);
        assertThat(node.stream(method, path, (start + "a").getBytes(US_ASCII), once).statusCode()).isEqualTo(created);
        assertThat(node.get(path).body().equals(start + "a")).isTrue();

        node.put(path, "later");
        assertThat(node.send(method, path, start + "a", once).statusCode()).isEqualTo(created);
        assertThat(node.get(path).body()).isEqualTo("later");
    }

    @ParameterizedTest
    @CsvSource({"application/x-www-form-urlencoded, 400", "text/plain;charset=UTF-8, 400", "application/json, 200"})
    void anEmptyBodyForcesAnUnlockOnlyWithoutTheTypeOfAForm(String type, int status) {
        node.send("LOCK", "/kv/held", "holder");

        assertThat(node.send("UNLOCK", "/kv/held", "", "Content-Type: " + type).statusCode()).isEqualTo(status);
        assertThat(node.get("/kv/held").statusCode()).isEqualTo(status == 200 ? 404 : 200);
    }

    /** The audit log takes each result as soon as its operation ends. */
    @Test
    void logsAnotherValueInABatchAsNotApplied() {
        Queue<String> lines = new ConcurrentLinkedQueue<>();
        try (RunningGateway audited = RunningGateway.startWith(AuditLog.class,
                new AuditLog(AuditLog.Level.ALL, "alone", lines::add))) {
            String put = "{\"put\":\"k\",\"text\":\"%s\",\"idempotencyKey\":\"once\"}\n";
            String results = audited.send("POST", "/kv/", put.formatted("a") + put.formatted("b") + put.formatted("a"),
                    "Content-Type: application/x-ndjson").body();

            assertThat(results).containsSubsequence("\"status\":201", "\"status\":422", "\"status\":201");
            assertThat(lines).filteredOn(line -> line.contains("idempotency-key-reused")).singleElement().asString()
                    .contains("not-applied");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"COPY", "MOVE"})
    void refusesToTransferAFolderWithKeysUnderKv(String method) {
        node.put("/kv/folder/", "");
        node.put("/kv/folder/a", "1");

        HttpResponse<String> response = node.send(method, "/kv/folder/", "", "Destination: /kv/target/");

        assertThat(response.statusCode()).isEqualTo(409);
        assertThat(response.body()).contains("/dav/", "not-applied");
        assertThat(node.get("/kv/folder/").statusCode()).isEqualTo(200);
        assertThat(node.get("/kv/target/").statusCode()).isEqualTo(404);
    }

    @Test
    void movesAKeyWithAFinalSlashThatHasNoKeysBelowIt() {
        node.put("/kv/alone/", "1");
        assertThat(node.send("MOVE", "/kv/alone/", "", "Destination: /kv/moved/").statusCode()).isEqualTo(201);
    }
}
