package io.kadmos.suite.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;
import io.kadmos.testing.Script;
import io.kadmos.testing.Tool;

/** Runs litmus and rclone against /dav/, directly and through the documented nginx. */
@Tag("long")
final class WebDavClientsIT {

    private static final String TOKEN = "the-token-of-files";

    @AutoClose
    private static RunningGateway node;
    @AutoClose
    private static Nginx nginx;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start(@TempDir Path shared) throws IOException {
        Tool server = Tool.named("nginx");
        Path tokens = Files.writeString(shared.resolve("tokens.yaml"),
                "tokens:\n" + TokenFile.token("files", "files/", "read, write, delete"));
        node = RunningGateway.start("--server.address=127.0.0.1", "--kadmos.http.auth.mode=token",
                "--kadmos.http.auth.tokens-file=" + tokens, "--kadmos.http.request-deadline=20s");
        nginx = new Nginx(server, shared, node.port("local.server.port"));
    }

    /** The test of 100 Continue sends no credentials, so this node needs none. */
    @Test
    void litmusPasses() throws Exception {
        Tool.named("litmus");
        try (RunningGateway open = RunningGateway.start("--kadmos.http.request-deadline=20s")) {
            assertThat(run("", "", "TESTS='basic copymove http' litmus " + url(open) + "/dav/"))
                    .contains("16 passed, 0 failed", "13 passed, 0 failed", "4 passed, 0 failed");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void rcloneKeepsTheSameTreeThroughRandomChanges(int seed) throws Exception {
        Tool.named("rclone");
        String url = (seed == 1 ? url(node) : nginx.documentedUrl()) + "/dav/files/" + seed;
        assertThat(run(url, "rclone", "RANDOM=" + seed + "\n" + """
                names=('a b' 'c&d' '100%' 'e+#?')
                pick() { folder=${names[RANDOM % 4]}/${names[RANDOM % 2]}; file=$folder/f$((RANDOM % 2)); }
                write() {
                  pick; mkdir -p "tree/$folder"; printf %05d $RANDOM > "tree/$file"
                  touch -d @$((RANDOM * 30000)) "tree/$file"
                }
                for round in 1 2 3; do
                  for change in 1 2 3 4 5 6; do write; done
                  pick; rm -f "tree/$file"
                  write; other=$file; write
                  seq $RANDOM 300000 > "tree/$folder/large"; touch -d @$RANDOM "tree/$folder/large"
                  rclone sync --create-empty-src-dirs tree k:
                  rclone moveto "k:$file" k:report; mv "tree/$file" tree/report
                  rclone moveto "k:$folder" k:moved$round; mv "tree/$folder" tree/moved$round
                  rclone mkdir k:empty/$round; mkdir -p tree/empty/$round
                  rclone purge "k:${other%%/*}"; rm -r "tree/${other%%/*}"
                  rclone check --download tree k:
                  rclone sync --create-empty-src-dirs k: copy
                  diff -r tree copy
                done
                rclone sync -v tree k:
                """)).doesNotContain("ERROR").contains("There was nothing to transfer");
    }

    @Test
    void theRcloneRecipeOfVersion030StillWorks() throws Exception {
        Tool.named("rclone");
        assertThat(run(url(node) + "/kv/files/", "other", """
                export RCLONE_DISABLE=Copy,Move,DirMove,Purge
                mkdir -p photos/a photos/b; echo 1 > photos/a/one; echo 2 > photos/b/two
                rclone sync --update photos k:photos
                rm -r photos/a
                rclone sync --update photos k:photos
                rclone check --download photos k:photos
                """)).doesNotContain("ERROR").contains("1 matching files");
    }

    /** rclone deletes a file whose upload has failed. */
    @Test
    void theRcloneRecipeKeepsAFileThatHasGrownPastTheQuota() throws Exception {
        Tool.named("rclone");
        String sync = Files.readAllLines(Path.of("docs/recipes.md")).stream()
                .filter(line -> line.startsWith("rclone sync")).findFirst().orElseThrow().replace("kadmos:", "k:");
        Path policies = Files.writeString(directory.resolve("policies.yaml"),
                "policies: [{prefix: files/, quota: 3MB}]");
        try (RunningGateway limited = RunningGateway.start("--kadmos.policies.file=" + policies,
                "--kadmos.http.request-deadline=20s")) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> limited.get("/cluster/usage").body().contains("\"keys\""));
            assertThat(run(url(limited) + "/dav/files/", "rclone", """
                    export RCLONE_RETRIES=2 RCLONE_LOW_LEVEL_RETRIES=1
                    mkdir photos; head -c 2000000 /dev/zero > photos/grows
                    %s
                    head -c 4000000 /dev/zero > photos/grows
                    %s && exit 1
                    rclone ls k:
                    """.formatted(sync, sync))).contains("507").containsPattern("2000000 .*grows");
        }
    }

    private String run(String url, String vendor, String script) throws Exception {
        return Script.start(directory, Map.of("RCLONE_CONFIG", "", "RCLONE_CONFIG_K_TYPE", "webdav",
                "RCLONE_CONFIG_K_URL", url, "RCLONE_CONFIG_K_VENDOR", vendor, "RCLONE_CONFIG_K_BEARER_TOKEN", TOKEN),
                script).succeed();
    }

    private static String url(RunningGateway of) {
        return "http://127.0.0.1:" + of.port("local.server.port");
    }
}
