package io.kadmos.suite.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;
import io.kadmos.testing.Tool;

/** Runs the npm package {@code webdav} against the root without its final slash, with a token for one folder. */
@Tag("long")
final class NpmWebDavIT {

    @Test
    void everyMethodWorksOrIsRefusedClearly(@TempDir Path directory) throws Exception {
        Tool node = Tool.named("node");
        FileSystemUtils.copyRecursively(Path.of("src/test/webdav"), directory);
        assertSucceeded(Tool.named("npm").run("install", "--prefix", directory.toString(), "--ignore-scripts",
                "--no-audit", "--no-fund", "--no-update-notifier"));
        Path tokens = Files.writeString(directory.resolve("tokens.yaml"),
                "tokens:\n" + TokenFile.token("team", "team/", "read, write, delete"));
        try (RunningGateway gateway = RunningGateway.start("--kadmos.http.auth.mode=token",
                "--kadmos.http.auth.tokens-file=" + tokens, "--kadmos.http.request-deadline=20s")) {
            assertSucceeded(node.run(directory.resolve("client.mjs").toString(),
                    "http://127.0.0.1:" + gateway.port("local.server.port") + "/dav", "the-token-of-team"));
        }
    }

    private static void assertSucceeded(Tool.Result result) {
        assertThat(result.status()).as(result.output()).isZero();
    }
}
