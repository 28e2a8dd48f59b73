package io.kadmos.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.cli.Cli;
import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;

/** Tests what {@code kadmos init} refuses. {@code ProceduresIT} runs nodes with its files. */
@Tag("long")
final class InitCommandTest {

    @TempDir
    private Path directory;
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();

    @ParameterizedTest
    @ValueSource(strings = {"host:8080", "../up", "a,dns:other", "::1", "1.2.3", "1.2.3.256", "under_score", "a A"})
    void rejectsAnInvalidHostAndWritesNothing(String hosts) {
        assertThat(run(directory.resolve("cluster"), hosts)).isEqualTo(Failure.USAGE);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void overwritesNothing() throws IOException {
        Path cluster = directory.resolve("cluster");
        assertThat(run(cluster, "--add 192.0.2.100")).isEqualTo(Failure.FAILED);
        assertThat(run(cluster, "192.0.2.100")).as("%s", errors).isZero();
        String certificate = Files.readString(cluster.resolve("192.0.2.100/tls.pem"));

        assertThat(Stream.of("192.0.2.100", "--add other 192.0.2.100", "--renew other", "--renew 192.0.2.100")
                .map(arguments -> run(cluster, arguments))).containsExactly(1, 1, 1, 0);

        assertThat(cluster.resolve("192.0.2.100/tls.pem")).hasContent(certificate);
        assertThat(cluster.resolve("other")).doesNotExist();
    }

    @Test
    void namesFurtherSeedsForTheFirstNodeOfAClusterThatBeganWithOne() throws IOException {
        Path cluster = directory.resolve("cluster");
        String seeds = "seeds: \"first:7400,a:7400,b:7400\"";
        assertThat(run(cluster, "first")).isZero();
        String settings = Files.readString(cluster.resolve("first/application.yml"));

        assertThat(run(cluster, "--add a b")).isZero();

        assertThat(output).asString().contains("first is its own only seed", seeds);
        assertThat(cluster.resolve("first/application.yml")).hasContent(settings);
        assertThat(run(cluster, "--replace first")).isZero();
        assertThat(cluster.resolve("first/application.yml")).content().contains(seeds);
    }

    @Test
    void aFurtherNodeGetsTheHighestAuditLevelOfTheOthers() throws IOException {
        Path cluster = directory.resolve("cluster");
        assertThat(run(cluster, "a b")).isZero();
        Files.writeString(cluster.resolve("a/application.yml"), "kadmos.audit.level: off");
        Files.writeString(cluster.resolve("b/application.yml"), "kadmos: {audit: {level: WRITES}}");

        assertThat(run(cluster, "--add c")).isZero();

        assertThat(SettingsFile.read(cluster.resolve("c/application.yml")).get("kadmos.audit.level"))
                .isEqualTo("writes");
    }

    @Test
    void keepsTheSeedsOfAClusterThatBeganWithSeveralNodes() {
        Path cluster = directory.resolve("cluster");
        assertThat(run(cluster, "a b")).isZero();
        assertThat(run(cluster, "--add c")).isZero();

        assertThat(output).asString().doesNotContain("seed");
        assertThat(cluster.resolve("c/application.yml")).content().contains("seeds: \"a:7400,b:7400\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a --extra-name lb:443", "a b c --zone x,y", "a --zone x\"", "a --data-dir relative",
            "a --config-dir /${HOME}", "a --add --replace", "a --renew --zone x"})
    void rejectsAnInvalidOptionAndWritesNothing(String arguments) {
        assertThat(run(directory.resolve("cluster"), arguments)).isEqualTo(Failure.USAGE);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void replacesANodeWithItsZoneAndPathsButWithoutItsTokens() throws IOException {
        Path cluster = directory.resolve("cluster");
        assertThat(run(cluster, "first --config-dir /home/me/etc")).isZero();
        assertThat(run(cluster, "--add a --zone west --data-dir /home/me/data")).isZero();
        Files.copy(cluster.resolve("first/tokens.yaml"), cluster.resolve("a/tokens.yaml"));
        String certificate = Files.readString(cluster.resolve("a/tls.pem"));

        assertThat(run(cluster, "--replace a")).as("%s", errors).isZero();

        assertThat(cluster.resolve("a/tokens.yaml")).doesNotExist();
        assertThat(cluster.resolve("a/tls.pem")).content().isNotEqualTo(certificate);
        assertThat(cluster.resolve("a/application.yml")).content()
                .contains("zone: \"west\"", "/home/me/etc/tokens.yaml", "data-dir: \"/home/me/data\"\n",
                        "initial-members: \"\"")
                .doesNotContain("/etc/kadmos");
        assertThat(output).asString().doesNotContain("lacks");
    }

    @Test
    void replacesANodeWithEditedSettingsAndNamesThoseThatItDoesNotCopy() throws IOException {
        Path cluster = directory.resolve("cluster");
        assertThat(run(cluster, "a")).isZero();
        Path settings = cluster.resolve("a/application.yml");
        String edited = Files.readString(settings).replace("data-dir: \"/var/lib/kadmos\"",
                "dataDir: '/srv/a #1: \"b\"'")
                + "kadmos.node.zone: west\nserver.ssl.client-auth: need\n";

        Files.writeString(settings, edited + "password: [hidden");
        assertThat(run(cluster, "--replace a")).isEqualTo(Failure.FAILED);
        assertThat(errors).asString().contains("application.yml must be valid YAML").doesNotContain("hidden");

        Files.writeString(settings, "\uFEFF" + edited.replace("\n", "\r\n"));
        assertThat(run(cluster, "--replace a")).as("%s", errors).isZero();
        assertThat(settings).content().contains("zone: \"west\"");
        assertThat(SettingsFile.read(settings).get("kadmos.node.data-dir")).isEqualTo("/srv/a #1: \"b\"");
        assertThat(output).asString().containsPattern("(?m)former settings.*: server.ssl.client-auth$");
    }

    @Test
    void namesEverySettingWhoseValueAReplacementChanges() throws IOException {
        Path cluster = directory.resolve("cluster");
        assertThat(run(cluster, "a b c")).isZero();
        Path settings = cluster.resolve("b/application.yml");
        Files.writeString(settings, Files.readString(settings).replace("a:7400", "other:7400")
                .replaceFirst("secret: .*", "secret: rotated").replace("mode: token", ""));

        assertThat(run(cluster, "--replace b")).as("%s", errors).isZero();

        assertThat(output).asString().contains("changes these settings: kadmos.cluster.secret,"
                + " kadmos.cluster.initial-members, kadmos.peer.seeds, kadmos.http.auth.mode" + System.lineSeparator(),
                "Leave kadmos.cluster.initial-members empty").doesNotContain("rotated");
    }

    @Test
    void aSecondRenewalOnOneDayTakesTheNameOfTheFirstAndKeepsItsFile() throws IOException {
        Path cluster = directory.resolve("cluster");
        assertThat(run(cluster, "a")).isZero();
        ClusterFiles files = new ClusterFiles(cluster, NodeLayout.DEFAULT, Map.of());
        Path file = files.renew("a", LocalDate.EPOCH);
        String first = Files.readString(file);

        assertThat(files.renew("a", LocalDate.EPOCH)).isEqualTo(file).content().isNotEqualTo(first);

        try (Stream<Path> all = Files.list(cluster.resolve("a"))) {
            assertThat(all).anySatisfy(each -> assertThat(each).hasContent(first));
        }
    }

    private int run(Path cluster, String arguments) {
        return Cli.run(
                Stream.concat(Stream.of("init", "--dir", cluster.toString()), Stream.of(arguments.split(" "))).toList(),
                new Terminal(InputStream.nullInputStream(), output, errors, Map.of(), false));
    }
}
