package io.kadmos.suite.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import io.kadmos.client.KadmosClient;
import io.kadmos.http.RunningGateway;

/** One client's part of the {@link ProxyScenarioIT}. Its keys have a prefix of their own. */
final class ClientTour {

    private static final List<String> ODD_KEYS = List.of("x/y", "x//y", "x/", "a%2Fb", "100%", "a+b;c=d", "q?x#y&z",
            "back\\slash", "é𝄞", "...", "a:b@c,d");
    private static final String LARGE = "large,".repeat(400_000);

    private final ClientDriver client;
    private final KadmosClient direct;
    private final String prefix;
    private final List<String> results = new ArrayList<>();

    private ClientTour(ClientDriver client, KadmosClient direct, String prefix) {
        this.client = client;
        this.direct = direct;
        this.prefix = prefix;
    }

    /** Makes all calls, and returns their results without the prefix and the versions. */
    static List<String> take(ClientDriver client, RunningGateway node, String prefix) throws Exception {
        try (KadmosClient direct = KadmosClient.connect("http://127.0.0.1:" + node.port("local.server.port"))) {
            ClientTour tour = new ClientTour(client, direct, prefix);
            tour.oddKeys();
            tour.conditions();
            tour.values(node);
            tour.changes();
            tour.locks();
            return tour.results;
        }
    }

    private void oddKeys() throws IOException, InterruptedException {
        for (String key : ODD_KEYS) {
            succeed("put", prefix + "odd/" + key, key);
        }
        for (String key : ODD_KEYS) {
            assertThat(succeed("get", prefix + "odd/" + key)).isEqualTo(key);
            assertThat(direct.get(prefix + "odd/" + key).orElseThrow().bytes()).isEqualTo(key.getBytes(UTF_8));
        }
        succeed("keys", prefix + "odd/");
        succeed("put", "/" + prefix, "leading");
        assertThat(direct.get("/" + prefix)).isPresent();
    }

    private void conditions() throws IOException, InterruptedException {
        String key = prefix + "condition";
        String first = succeed("create", key, "1");
        assertThat(call("create", key, "2")).startsWith("error 412");
        succeed("put", key, "3", first);
        assertThat(call("delete", key, first)).startsWith("error 412");
        succeed("append", key, "4");
        succeed("transact", key, "5", prefix + "absent");
        succeed("add", prefix + "counter", "7");
        succeed("delete", key);
        assertThat(succeed("get", key)).isEqualTo("absent");
    }

    private void values(RunningGateway node) throws IOException, InterruptedException {
        for (EncodedValue value : EncodedValue.values()) {
            String key = prefix + "encoded/" + value;
            value.store(node, key);
            String read = succeed("describe", key);
            assertThat(read).contains(value.digest());
            for (String command : List.of("describe-list", "describe-snapshot", "describe-snapshots")) {
                assertThat(succeed(command, key)).as(command).isEqualTo(read);
            }
        }
        succeed("put", prefix + "large", LARGE);
        succeed("describe", prefix + "large");
        assertThat(direct.get(prefix + "large").orElseThrow().text().equals(LARGE)).isTrue();
    }

    private void changes() throws IOException, InterruptedException {
        String key = prefix + "watched/a";
        direct.put(key, "1");
        succeed("snapshots", prefix + "watched/");
        client.send("next-snapshot");
        direct.put(key, "2");
        assertThat(client.result()).isEqualTo(key + "=2");
        succeed("close-snapshots");
        succeed("mirror", prefix + "watched/");
        direct.put(key, "3");
        succeed("await", key, "3");
        succeed("close-mirror");
    }

    private void locks() throws IOException, InterruptedException {
        String key = prefix + "lock";
        assertThat(client.run("lock-with", key, "holder")).as("the fencing token").containsOnlyDigits();
        assertThat(succeed("lock-value", key)).isEqualTo("holder");
        assertThat(succeed("lock", key, "3600", "0")).isEqualTo("taken");
        succeed("update-lock", "renewed");
        succeed("unlock");
        assertThat(direct.get(key)).isEmpty();
    }

    private String succeed(String... words) throws IOException, InterruptedException {
        String result = call(words);
        assertThat(result).as(words[0]).doesNotStartWith("error ");
        return result;
    }

    private String call(String... words) throws IOException, InterruptedException {
        String result = client.run(words);
        results.add(words[0] + ": " + result.replace(prefix, "").replaceAll("\\b\\p{XDigit}{32}\\b", "VERSION"));
        return result;
    }
}
