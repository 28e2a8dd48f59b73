package io.kadmos.http.common;

import static io.kadmos.http.common.WorkQueueIT.await;
import static io.kadmos.http.common.WorkQueueIT.inBackground;
import static io.kadmos.http.common.WorkQueueIT.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;
import io.kadmos.http.common.WorkQueueIT.Request;
import io.kadmos.service.limits.WorkWindow;
import io.kadmos.service.limits.WorkWindow.Priority;
import io.kadmos.service.limits.WorkWindow.Ticket;

/** A token loses a permission while its request waits for capacity. */
@Tag("long")
final class QueuedPermissionsIT {

    private static TokenFile tokens;
    private static RunningGateway node;

    @BeforeAll
    static void start() {
        tokens = TokenFile.create();
        node = RunningGateway.start("--kadmos.http.auth.mode=token", "--kadmos.http.auth.tokens-file=" + tokens.path(),
                "--server.tomcat.connection-timeout=5m");
    }

    @AfterAll
    static void stop() {
        node.close();
        tokens.delete();
    }

    static Stream<Request> ofALostPrefix() {
        return Stream.of(new Request("GET", "/kv/?prefix=lost/&limit=1000", ""),
                new Request("GET", "/kv/?limit=1000&prefix=lost", "", "Accept: application/x-ndjson"),
                new Request("GET", "/kv/?prefix=lost/&consistency=snapshot", ""),
                new Request("PROPFIND", "/dav/lost/", "", "Depth: 1"), transaction("lost/", 9),
                new Request("PUT", "/kv/lost/large", "x".repeat((16 << 10) + 1)),
                new Request("COPY", "/dav/lost/", "", "Destination: /dav/kept/"),
                new Request("DELETE", "/dav/lost/", ""));
    }

    @ParameterizedTest
    @MethodSource("ofALostPrefix")
    void aWaitingRequestIsRefusedIfItsTokenHasLostThePrefix(Request request) {
        node.put("/kv/lost/old", "", TokenFile.ADMIN);
        storeToken("");
        WorkWindow window = node.bean(WorkWindow.class);
        Ticket full = window.request("narrowed", WorkQueueIT.EVERYTHING, Priority.NORMAL);
        CompletableFuture<HttpResponse<String>> response = inBackground(
                () -> request.send(node, "Authorization: Bearer the-token-of-narrowed"));
        await(() -> window.waiting() == 1);
        storeToken("kept/");
        node.put("/kv/lost/secret", "", TokenFile.ADMIN);

        full.cancel();

        assertThat(response.join().statusCode()).as(response.join().body()).isEqualTo(403);
        assertThat(node.send("DELETE", "/kv/lost/secret", "", TokenFile.ADMIN, "If-Match: *").statusCode())
                .isEqualTo(204);
    }

    /** Gives the token "narrowed" all permissions for the keys with one prefix. */
    private static void storeToken(String prefix) {
        assertThat(node.put("/cluster/tokens/narrowed",
                TokenFile.token("narrowed", prefix, "read, write, delete").replaceFirst("  - ", ""), TokenFile.ADMIN)
                .statusCode()).isBetween(200, 204);
    }
}
