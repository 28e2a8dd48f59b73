package io.kadmos.config.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.FileNotFoundException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.web.server.PortInUseException;

import io.kadmos.config.settings.SettingsOnly;
import io.kadmos.dht.storage.StorageException;

/** Reads the settings as in production, from application.yml and arguments, and starts nothing else. */
@Isolated("it turns off the log")
final class StartFailuresTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
            "kadmos.http.auth.mode=token     | kadmos.http.auth.tokens-file is missing",
            "kadmos.nodes.name=a             | unknown setting kadmos.nodes.name; did you mean kadmos.node.name?",
            "kadmos.colour=red               | unknown setting kadmos.colour",
            "server.prot=8081                | unknown setting server.prot; did you mean server.port?",
            "sever.port=8081                 | unknown setting sever.port; did you mean server.port?",
            "http.auth.mode=token            | unknown setting http.auth.mode; did you mean kadmos.http.auth.mode?",
            "server.ssl.require-clients=true | unknown setting server.ssl.require-clients",
            "spring.main.web-application-type=none | invalid value \"none\" for spring.main.web-application-type",
            "server.port=${NONE}             | Could not resolve placeholder 'NONE' in value \"${NONE}\"",
            "spring.profiles.active=a b!     | cannot read the settings: Invalid profile property value found",
            "spring.application.json={bad    | cannot read the settings: Cannot parse JSON: Unexpected character",
            "spring.config.import=a:b        | cannot read the settings: Unable to load config data from 'a:b'",
            "kadmos.peer.seeds=alice:7400    | kadmos.cluster.secret is missing"})
    void namesTheCause(String argument, String line) {
        assertThat(lineFor(argument)).startsWith(line).doesNotContain("\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
            "kadmos.peer.port=0 | between 1 and 65535",
            "kadmos.peer.port=abc | a 32-bit integer",
            "kadmos.peer.seeds=alice | host:port",
            "kadmos.peer.max-datagram-bytes=9 | between 576 and 65507",
            "kadmos.node.stop-delay=11m | between 0s and 10m",
            "kadmos.node.name=a b | 1 to 253 letters",
            "kadmos.cluster.name= | non-empty",
            "kadmos.replication.factor=16 | between 1 and 15",
            "kadmos.kademlia.alpha=21 | between 1 and 20",
            "kadmos.storage.engine=tape | rocksdb or memory",
            "kadmos.storage.high-watermark=2 | between 0% and 100%",
            "kadmos.limits.max-value-bytes=2GB | between 1B and 1GB",
            "kadmos.limits.max-key-bytes=513 | between 1 and 512",
            "kadmos.http.request-deadline=1m1s | a duration",
            "kadmos.http.request-deadline=61s | between 100ms and 1m",
            "kadmos.http.max-in-flight=0 | between 1 and 100000",
            "kadmos.http.max-batch-operations=0 | between 1 and 100000",
            "kadmos.http.max-batch-bytes=0B | between 1B and 1GB",
            "kadmos.http.max-page-keys=1001 | between 1 and 1000",
            "kadmos.http.rate-limit=0 | off, or between 1 and 999999",
            "kadmos.http.rate-limit=10/s | off, or between 1 and 999999",
            "kadmos.http.rate-limit= | non-empty",
            "kadmos.node.data-dir= | non-empty",
            "kadmos.peer.port= | non-empty",
            "kadmos.http.allowed-origins=app | an origin",
            "kadmos.http.allowed-origins=* | an origin",
            "kadmos.http.allowed-hosts=http://a | a host",
            "kadmos.http.auth.mode=basic | auto or none or token",
            "kadmos.http.auth.tokens-file=f | empty unless",
            "kadmos.tracing.endpoint=here | a URL",
            "kadmos.tracing.endpoint=http://c:4318 | a URL",
            "kadmos.tracing.endpoint=ftp://c/v1 | a URL",
            "kadmos.tracing.sample=1.5 | between 0 and 1",
            "kadmos.tracing.sample=NaN | between 0 and 1",
            "kadmos.tracing.sample=ten | a number",
            "kadmos.kubernetes.drain-timeout=0s | between 1s and 12h",
            "kadmos.kubernetes.api-server=x | a URL",
            "kadmos.http.allowed-origins=http://a/ | an origin",
            "kadmos.node.stop-delay=-300s | between 0s and 10m"})
    void showsTheValueAsTypedAndTheRequirement(String argument, String requirement) {
        String[] setting = argument.split("=", 2);
        assertThat(lineFor(argument)).doesNotContain("\n")
                .startsWith("invalid value \"" + setting[1] + "\" for " + setting[0] + ": must be " + requirement);
    }

    @Test
    void allowsOnlyOneSourceOfKeys() {
        assertThat(line(Objects.requireNonNull(catchThrowable(() -> start("kadmos.cluster.keyring-dir=/keys",
                "kadmos.cluster.secret=0123456789abcdef")))))
                .startsWith("invalid value \"/keys\" for kadmos.cluster.keyring-dir")
                .doesNotContain("0123456789abcdef");
    }

    @Test
    void neverPrintsASecret() {
        assertThat(lineFor("kadmos.cluster.secret=hush")).contains("kadmos.cluster.secret is too short")
                .doesNotContain("hush");
    }

    @ParameterizedTest
    @ValueSource(strings = {"kadmos.node.name=", "kadmos.cluster.initial-members=alice",
            "kadmos.storage.high-watermark=99.5 %", "kadmos.http.rate-limit=off",
            "kadmos.http.rate-limit=false", "kadmos.http.allowed-hosts=a,*.b:1,[::1]",
            "kadmos.http.allowed-origins=https://a,http://b:3000", "kadmos.http.allowed-hosts=*",
            "kadmos.http.rate-limit=999999",
            "kadmos.tracing.endpoint=https://collector/v1/traces", "kadmos.limits.max-value-bytes=100",
            "server.servlet.context-path=/", "server.servlet.context-path=", "server.tomcat.threads.max=10",
            "management.endpoints.web.base-path=/actuator"})
    void acceptsValidSettings(String argument) {
        assertThat(catchThrowable(() -> start(argument))).isNull();
    }

    @Test
    void acceptsSeedsWithASecretOrInInsecureMode() {
        start("kadmos.peer.seeds=alice:7400,bob:7400", "kadmos.cluster.secret=0123456789abcdef");
        start("kadmos.peer.seeds=alice:7400", "kadmos.cluster.keyring-dir=/keys");
        start("kadmos.peer.seeds=alice:7400", "kadmos.peer.insecure=true");
    }

    @Test
    void describesOperatingSystemErrors() {
        assertThat(line(new PortInUseException(8080))).contains("TCP port 8080");
        assertThat(line(new IllegalStateException(new FileNotFoundException("web.pem (No such file or directory)"))))
                .isEqualTo("cannot read web.pem (No such file or directory)");
        assertThat(line(new UncheckedIOException(new NoSuchFileException("web.pem")))).contains("web.pem");
        assertThat(line(new IllegalStateException(new StorageException("in use")))).isEqualTo("in use");
        assertThat(new StartFailures().analyze(new IllegalStateException("a bug"))).isNull();
    }

    private static String lineFor(String argument) {
        return line(Objects.requireNonNull(catchThrowable(() -> start(argument)), "it starts"));
    }

    private static String line(Throwable failure) {
        return Objects.requireNonNull(new StartFailures().analyze(failure), failure.toString()).getDescription();
    }

    private static void start(String... arguments) {
        Stream<String> quiet = Stream.of("logging.level.root=off", "logging.level.io.kadmos=off");
        new SpringApplicationBuilder(SettingsOnly.class).web(WebApplicationType.NONE)
                .run(Stream.concat(quiet, Stream.of(arguments)).map(each -> "--" + each).toArray(String[]::new))
                .close();
    }
}
