package io.kadmos.http.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;

/** Tests the paths in responses when a proxy serves the node below a prefix. */
final class PublicPathIT {

    @AutoClose
    private static RunningGateway gateway;

    @BeforeAll
    static void start() {
        gateway = RunningGateway.start();
        gateway.put("/kv/dav/a:b", "x");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"/kadmos | /kadmos", "/a/b%20c/ | /a/b%20c", "/a, /b | /a/b", "/ | ''"})
    void everyPathHasThePrefix(String sent, String prefix) {
        String header = "X-Forwarded-Prefix: " + sent;
        for (String path : new String[]{"/kv/dav/", "/kv/dav/a:b"}) {
            assertThat(gateway.send("PROPFIND", path, "", header, "Depth: 1").body())
                    .contains("<D:href>" + prefix + "/kv/dav/a%3Ab<");
        }
        assertThat(gateway.send("POST", "/kv/none?add=x", "", header).body())
                .contains("\"instance\":\"" + prefix + "/kv/none\"", "\"outcome\":\"not-applied\"");
        assertThat(gateway.send("POST", "/kv/", "{\"get\":\"none\"}\n{}\n", header,
                "Content-Type: application/x-ndjson").body().lines()).hasSize(2)
                .allMatch(line -> line.contains("\"instance\":\"" + prefix + "/kv/\""));
        assertThat(gateway.get("/v3/api-docs", header).body())
                .contains("\"url\": \"" + (prefix.isEmpty() ? "/" : prefix) + "\"");
        for (String path : new String[]{"/", "/console"}) {
            String location = gateway.get(path, header).headers().firstValue("Location").orElseThrow();
            assertThat(URI.create(prefix + path).resolve(location)).hasToString(prefix + "/console/");
        }
    }

    @Test
    void onlyTheHealthChecksOfCloudsGet200AtTheRoot() {
        try (RunningGateway guarded = RunningGateway.start("--kadmos.http.auth.mode=token",
                "--kadmos.http.auth.tokens-file=" + emptyTokensFile(), "--kadmos.http.allowed-hosts=kv.example")) {
            for (String agent : new String[]{"GoogleHC/1.0", "ELB-HealthChecker/2.0", "Load Balancer Agent"}) {
                assertThat(guarded.get("/", "User-Agent: " + agent).statusCode()).as(agent).isEqualTo(200);
                assertThat(guarded.get("/cluster", "User-Agent: " + agent).statusCode()).isEqualTo(401);
            }
            assertThat(guarded.get("/").statusCode()).isEqualTo(302);
        }
    }

    private static Path emptyTokensFile() {
        TokenFile tokens = TokenFile.create();
        tokens.write("");
        return tokens.path();
    }

    @ParameterizedTest
    @ValueSource(strings = {"kadmos", "//host", "/a/../b", "/%2e%2E", "/a<b", "/a\"", "/a?b", "/100%", "/a\\b"})
    void anInvalidPrefixFailsOnlyAFolderListing(String sent) {
        String header = "X-Forwarded-Prefix: " + sent;
        assertThat(gateway.send("PROPFIND", "/kv/dav/", "", header, "Depth: 1").body())
                .contains("400", "X-Forwarded-Prefix", "\"instance\":\"/kv/dav/\"");
        assertThat(gateway.get("/kv/dav/a:b", header).body()).isEqualTo("x");
        assertThat(gateway.get("/v3/api-docs", header).body()).contains("\"url\": \"/\"");
    }

    @Test
    void rcloneGetsPathsThatFitEveryProxy() {
        assertThat(gateway.send("PROPFIND", "/kv/dav/", "", "User-Agent: rclone/v1.73.3", "Depth: 1").body())
                .contains("<D:href>./<", "<D:href>./a%3Ab<");
    }
}
