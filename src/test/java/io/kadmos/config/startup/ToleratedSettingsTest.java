package io.kadmos.config.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;

import io.kadmos.config.settings.KadmosSettings;
import io.kadmos.config.settings.SettingsOnly;

/** Settings that are questionable but must not stop the start: the node logs a warning that names them. */
@Isolated("it reads the log")
@ExtendWith(OutputCaptureExtension.class)
final class ToleratedSettingsTest {

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
            "server.http2.enabled                    | true       | false",
            "server.forward-headers-strategy         | framework  | none",
            "server.forward-headers-strategy         | ''         | none",
            "server.servlet.context-path             | /s         | ''",
            "spring.mvc.servlet.path                 | /s         | /",
            "spring.mvc.hiddenmethod.filter.enabled  | true       | false",
            "spring.mvc.formcontent.filter.enabled   | true       | false",
            "spring.main.lazy-initialization         | true       | false",
            "server.tomcat.uri-encoding              | ISO-8859-1 | UTF-8"})
    void replacesAValueThatANodeCannotUse(String name, String given, String used, CapturedOutput log) {
        assertThat(start("--" + name + "=" + given).getProperty(name)).isEqualTo(used);
        assertThat(log.getOut()).containsPattern("WARN .*\\Q" + name + "=" + given + " is ignored\\E");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
            "management.endpoints.web.base-path           | /manage | moves the health or metrics endpoints",
            "management.server.base-path                  | /s      | moves the health or metrics endpoints",
            "management.endpoints.web.path-mapping.health | up      | moves the health or metrics endpoints",
            "management.server.port                       | ''      | is empty",
            "kadmos.peer.bind-host                        | ''      | is empty"})
    void keepsAValueAndWarns(String name, String value, String warning, CapturedOutput log) {
        assertThat(start("--" + name + "=" + value).getProperty(name)).isEqualTo(value);
        assertThat(log.getOut()).containsPattern("WARN .*\\Q" + name + "\\E.*\\Q" + warning + "\\E");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
            "server.tomcat.keep-alive-timeout    | -1    | between 1s and 1d",
            "server.tomcat.keep-alive-timeout    | 30d   | between 1s and 1d",
            "server.tomcat.connection-timeout    | 500ms | between 1s and 10m",
            "server.tomcat.max-connections       | -1    | between 1 and 1000000",
            "server.max-http-request-header-size | 1MB   | between 4096 and 65536",
            "server.max-http-request-header-size | 1KB   | between 4096 and 65536"})
    void refusesALimitOfTheWebServerThatIsOutOfRange(String name, String value, String range) {
        assertThatThrownBy(() -> start("--" + name + "=" + value)).hasMessageContainingAll(name, range);
    }

    @Test
    void warnsAboutUnknownSettingsOfLibrariesInAFile(CapturedOutput log) throws IOException {
        start("serve",
                file("a.properties", "spring.datasource.url=jdbc:h2\nlogging.file=a.log", StandardCharsets.UTF_8));
        assertThat(log.getOut()).contains("spring.datasource.url has no effect",
                "logging.file has no effect; did you mean logging.file.name?");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
            "--config=/etc/kadmos.yml | did you mean spring.config.additional-location?",
            "--config /etc/kadmos.yml | did you mean spring.config.additional-location?",
            "serve /etc/kadmos.yml    | --spring.config.additional-location=FILE",
            "--data-dir=/data         | did you mean kadmos.node.data-dir?",
            "--port=1                 | did you mean server.port?",
            "--mine=1                 | unknown setting mine",
            "start -Xmx64m            | JVM options must come before -jar"})
    void toleratesNoArgumentThatIsNotASetting(String arguments, String error) {
        assertThatThrownBy(() -> start(arguments.split(" "))).hasMessageContaining(error);
    }

    @Test
    void warnsThatAuthenticationProtectsNothingWithoutASecret(CapturedOutput log) {
        start("--kadmos.peer.insecure=true", "--kadmos.http.auth.mode=token", "--kadmos.http.auth.tokens-file=/t");
        assertThat(log.getOut()).containsPattern("WARN .*tokens protect nothing");
        start("--kadmos.peer.insecure=true", "--server.ssl.client-auth=need");
        assertThat(log.getOut()).containsPattern("WARN .*client certificates protect nothing");
    }

    @Test
    void staysQuietAboutSettingsThatWork(CapturedOutput log) {
        start("--server.tomcat.keep-alive-timeout=5s", "--server.tomcat.max-connections=1", "--debug=false",
                "--server.tomcat.max-swallow-size=-1", "--server.tomcat.uri-encoding=utf-8",
                "--server.forward-headers-strategy=Native", "--server.servlet.context-path=/",
                "--management.endpoints.web.base-path=/actuator", "--spring.threads.virtual.enabled=false",
                "--server.tomcat.threads.max=50", "--otel.service.name=store", "--kadmos.peer.insecure=true",
                "--kadmos.cluster.secret=0123456789abcdef", "--server.ssl.client-auth=need");
        assertThat(log.getOut().lines().filter(line -> !line.contains("environment variable"))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, false", "UTF-8, true", "UTF-16LE, true", "UTF-16BE, true"})
    void readsYamlAsWindowsSavesIt(Charset charset, boolean hasMark) throws IOException {
        String yaml = (hasMark ? "\uFEFF" : "") + "kadmos:\r\n\r\n  node:\r\n    data-dir: ./dätä\r\n\r\n";
        assertThat(start(file("a.yml", yaml, charset)).getProperty("kadmos.node.data-dir")).isEqualTo("./dätä");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\uFEFF", "\uFEFF# a comment\r\n\r\n"})
    void readsPropertiesAsWindowsSavesThem(String beginning, CapturedOutput log) throws IOException {
        Environment environment = start(
                file("a.properties", beginning + "kadmos.node.name=alice\r\n\r\n", StandardCharsets.UTF_8));
        assertThat(Binder.get(environment).bind("kadmos", KadmosSettings.class).get().node().name()).isEqualTo("alice");
        assertThat(environment.getProperty("kadmos.node.name")).isEqualTo("alice");
        assertThat(log.getOut()).doesNotContain("a.properties");
    }

    @Test
    void warnsAboutUtf8CharactersInProperties(CapturedOutput log) throws IOException {
        start(file("a.properties", "kadmos.cluster.secret=sixteen chäracters", StandardCharsets.UTF_8));
        assertThat(log.getOut()).contains("a.properties", "UTF-8 or UTF-16 characters in kadmos.cluster.secret")
                .doesNotContain("sixteen");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE"})
    void warnsAboutPropertiesInUtf16(Charset charset, CapturedOutput log) throws IOException {
        start(file("a.properties", "kadmos.cluster.secret=sixteen characters\r\n", charset));
        assertThat(log.getOut()).contains("a.properties").containsOnlyOnce("UTF-16 characters in");
    }

    @ParameterizedTest
    @CsvSource({"windows-1252, dätä, is not valid UTF-8", "UTF-16LE, data, contains the character U+0000"})
    void namesTheEncodingOfUnreadableYaml(Charset charset, String value, String cause) throws IOException {
        String file = file("a.yml", "kadmos.node.data-dir: " + value + "\r\n", charset);
        assertThatThrownBy(() -> start(file)).satisfies(failure -> assertThat(new StartFailures().analyze(failure))
                .extracting(FailureAnalysis::getDescription).asString().contains("YAML", cause));
    }

    private String file(String name, String text, Charset charset) throws IOException {
        return "--spring.config.additional-location="
                + Files.writeString(directory.resolve(name), text, charset).toUri();
    }

    private static Environment start(String... arguments) {
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(
                SettingsOnly.class).web(WebApplicationType.NONE).run(arguments)) {
            WebServerSettings.check(context.getEnvironment());
            return context.getEnvironment();
        }
    }
}
