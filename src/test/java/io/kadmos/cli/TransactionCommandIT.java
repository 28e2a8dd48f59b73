package io.kadmos.cli;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;
import io.kadmos.format.Json;
import io.kadmos.http.RunningGateway;
import io.kadmos.testing.FaultyProxy;
import io.kadmos.testing.FaultyProxy.Exchange;

/** Runs {@code kadmos txn} against one node. */
@Tag("long")
final class TransactionCommandIT {

    private static RunningGateway gateway;
    private static String url;

    @BeforeAll
    static void start() {
        gateway = RunningGateway.start("--kadmos.http.request-deadline=9s");
        url = "http://127.0.0.1:" + gateway.port("local.server.port");
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    @Test
    void readsFilesAndInputAsWindowsWritesThem(@TempDir Path directory) throws IOException {
        String text = "{\"then\":[\r\n{\"put\":\"w\",\"text\":\"grüße\"},\r\n{\"get\":\"w\"}]}\r\n";
        for (byte[] bytes : new byte[][]{("\uFEFF" + text).getBytes(UTF_8), text.getBytes(UTF_16)}) {
            Path file = Files.write(directory.resolve("txn.json"), bytes);
            assertThat(Invocation.of(Map.of("KADMOS_URL", url), "txn", file.toString()).succeeded()).contains("grüße");
            assertThat(Invocation.of(Map.of("KADMOS_URL", url), bytes, false, "txn", "-").json()
                    .list("results", Json.class).getLast().text("text")).isEqualTo("grüße");
        }
    }

    @Test
    void printsAllResultsOfElseAndExitsWithFourIfAConditionFails() {
        gateway.put("/kv/taken", "x".repeat(60_000), "Content-Type: text/plain");
        Invocation run = txn(url, "{'if':[{'key':'taken','ifNoneMatch':'*'}],'then':[{'delete':'taken'}],'else':["
                + String.join(",", Collections.nCopies(2, "{'get':'taken'}")) + "]}");

        assertThat(run.exitCode()).isEqualTo(Failure.CONDITION_FAILED);
        assertThat(run.err())
                .isEqualToIgnoringNewLines("Error: the condition does not hold for taken; the list \"else\" has run");
        assertThat(Json.parse(run.out()).orElseThrow().list("results", Json.class))
                .map(result -> result.text("text").length()).containsExactly(60_000, 60_000);
    }

    @Test
    void aRetryReturnsTheFirstResult() throws IOException {
        try (FaultyProxy losing = new FaultyProxy(gateway.port("local.server.port"))) {
            losing.use(Exchange::deliver);
            Invocation run = txn(losing.url() + "," + url,
                    "{'if':[{'key':'once','ifNoneMatch':'*'}],'then':[{'put':'once','text':'1'}]}");
            assertThat(run.succeeded()).contains("\"status\":201");
            assertThat(run.err()).contains("retrying");
        }
    }

    @Test
    void saysThatTheTransactionHasRunWhenItsResultCannotBeWritten() throws IOException {
        OutputStream closed = OutputStream.nullOutputStream();
        closed.close();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        byte[] input = "{\"then\":[{\"delete\":\"unseen\"}]}".getBytes(UTF_8);
        int exitCode = Cli.run(List.of("txn"),
                new Terminal(new ByteArrayInputStream(input), closed, err, Map.of("KADMOS_URL", url), false));

        assertThat(exitCode).isEqualTo(Failure.FAILED);
        assertThat(err.toString(UTF_8)).contains("cannot write to standard output", "\"then\" has run");
    }

    @Test
    void namesTheCauseOfInvalidInput() {
        assertThat(txn(url, "")).returns(Failure.USAGE, Invocation::exitCode)
                .matches(run -> run.err().contains("is empty"));
        assertThat(txn(url, " ".repeat(5 << 20)).err()).contains("at most 4 MiB");
        assertThat(txn(url, "{'then':[}").err()).contains("invalid JSON at line 1");
        assertThat(txn(url, "{'then':[{'put':'k'}]}")).returns(Failure.FAILED, Invocation::exitCode)
                .matches(run -> run.err().startsWith("Error: then[0]: a put must"));
        assertThat(Invocation.of(Map.of(), "txn", "missing.json").err()).contains("missing.json: no such file");
    }

    private static Invocation txn(String urls, String input) {
        return Invocation.of(Map.of("KADMOS_URL", urls), input.replace('\'', '"').getBytes(UTF_8), false, "txn");
    }
}
