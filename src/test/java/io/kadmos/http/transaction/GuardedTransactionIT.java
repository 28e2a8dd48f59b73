package io.kadmos.http.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.http.RunningGateway;

/** Tests the lease of a lock as a condition of {@code POST /txn}, on a real node. */
final class GuardedTransactionIT {

    @AutoClose
    private static RunningGateway node;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        Path policies = Files.writeString(directory.resolve("policies.yaml"),
                "policies: [{prefix: kept/, history: {prefix: history/, keep: 90d}}]");
        node = RunningGateway.start("--kadmos.policies.file=" + policies);
    }

    @Test
    void aLeaseHoldsAcrossRenewalsAndEndsWithItsLock() {
        String lease = acquire("leader");
        String guarded = "{'if':[{'key':'leader','lease':'" + lease + "'}],'then':[{'put':'kept/job','text':'%s'}]}";
        json(run(guarded.formatted("first")), 200);
        assertThat(node.send("POST", "/kv/leader?ttl=1h&renew=" + lease, "").statusCode()).isEqualTo(200);
        double aborts = aborts();
        json(run(guarded.formatted("second")), 200);
        assertThat(aborts()).as("attempts that the copy for the history has aborted").isEqualTo(aborts);

        assertThat(node.send("POST", "/kv/leader?unlock=" + lease, "").statusCode()).isEqualTo(200);
        assertThat(json(run(guarded.formatted("released")), 412).at("/failed/0/key").asString()).isEqualTo("leader");
        acquire("leader");
        json(run(guarded.formatted("of the same holder")), 412);
        node.send("DELETE", "/kv/leader", "");
        node.send("LOCK", "/kv/leader", "other", "Content-Type: text/plain;kadmos-lease=" + lease);
        json(run(guarded.formatted("of a lock that names the lease in its type")), 412);

        assertThat(node.get("/kv/kept/job").body()).isEqualTo("second");
        assertThat(json(node.get("/kv/?prefix=history/job/&values=true"), 200).findValuesAsString("value"))
                .containsExactly(Base64.getEncoder().encodeToString("first".getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void refusesAWriteWithALeaseInItsHeader() {
        String lease = acquire("in-header");
        String header = "Kadmos-Lease: " + lease;

        assertThat(json(node.put("/kv/untouched", "1", header), 400).path("detail").asString())
                .contains("\"if\"");
        json(run("{'then':[{'put':'untouched','text':'1'}]}", header), 400);

        assertThat(node.get("/kv/untouched", header).statusCode()).isEqualTo(404);
        assertThat(node.send("POST", "/kv/in-header?unlock=" + lease, "", header).statusCode()).isEqualTo(200);
    }

    @Test
    void aTransactionMayDeleteTheLockOfItsLease() {
        String last = "{'if':[{'key':'own-lock','lease':'" + acquire("own-lock") + "'}],"
                + "'then':[{'put':'last-job','text':'done'},{'delete':'own-lock'}]}";

        json(run(last), 200);
        json(run(last), 412);
    }

    @ParameterizedTest
    @ValueSource(strings = {"''", "null", "7", "'0123456789ABCDEF'", "'0123456789abcde'"})
    void rejectsAMalformedLease(String lease) {
        JsonNode problem = json(run("{'if':[{'key':'leader','ifNoneMatch':'*','lease':" + lease + "}],"
                + "'then':[{'put':'untouched','text':'1'}]}"), 400);

        assertThat(problem.path("detail").asString()).startsWith("if[0]").contains("lease");
    }

    private static double aborts() {
        return node.bean(MeterRegistry.class).get("kadmos.transaction.aborts").counters().stream()
                .mapToDouble(Counter::count).sum();
    }

    private static String acquire(String key) {
        return node.send("LOCK", "/kv/" + key + "?lease&ttl=1h", "holder").headers().firstValue("Kadmos-Lease")
                .orElseThrow();
    }

    private static HttpResponse<String> run(String body, String... headers) {
        return node.send("POST", "/txn", body.replace('\'', '"'), headers);
    }

    private static JsonNode json(HttpResponse<String> response, int status) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        return JsonMapper.shared().readTree(response.body());
    }
}
