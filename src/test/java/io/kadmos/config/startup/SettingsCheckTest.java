package io.kadmos.config.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

import io.kadmos.config.settings.SettingException;

/** Tests settings from sources other than command-line arguments, which {@link StartFailuresTest} covers. */
final class SettingsCheckTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
            "KADMOS_NODE_NMAE | unknown environment variable KADMOS_NODE_NMAE; did you mean KADMOS_NODE_NAME?",
            "KADMOS_PEERPORT  | unknown environment variable KADMOS_PEERPORT; did you mean KADMOS_PEER_PORT?",
            "KADMOS_HTTP_AUTH_ENABLED   | unknown environment variable KADMOS_HTTP_AUTH_ENABLED",
            "KADMOS_CLUSTER_SECRET_FILE | unknown environment variable KADMOS_CLUSTER_SECRET_FILE",
            "KADMOS_AUTH_MODE | unknown environment variable KADMOS_AUTH_MODE; did you mean KADMOS_HTTP_AUTH_MODE?",
            "KADMOS_DATA_DIR  | unknown environment variable KADMOS_DATA_DIR; did you mean KADMOS_NODE_DATADIR?",
            "KADMOS_CLUSTER_SIZE | unknown environment variable KADMOS_CLUSTER_SIZE",
            "KADMOS_TLS  | unknown environment variable KADMOS_TLS",
            "KADMOS_DATA | unknown environment variable KADMOS_DATA",
            "kadmos.node.nmae | unknown environment variable kadmos.node.nmae"})
    void refusesVariablesThatAreNoSettings(String variable, String line) {
        assertThatThrownBy(() -> check(environment(Map.of(variable, "x"), Map.of(), Map.of())))
                .isInstanceOf(SettingException.class).hasMessageStartingWith(line);
    }

    @ParameterizedTest
    @CsvSource({"KADMOS_NODE_NAME, a", "KADMOS_NODE_DATA_DIR, /data", "KADMOS_PEER_SEEDS_0, a:1",
            "KADMOS_PORT, tcp://10.0.0.1:8080", "KADMOS_SERVICE_HOST, 10.0.0.1", "KADMOS_SERVICE_PORT, 8080",
            "KADMOS_SERVICE_PORT_HTTP, 8080", "KADMOS_HEADLESS_PORT_7400_UDP_ADDR, 10.0.0.1",
            "KADMOS_PORT_8080_TCP, tcp://10.0.0.1:8080", "SERVER_SOFTWARE, apache", "SPRING_PROFILES_ACTIVE, dev",
            "OTHER_KADMOS_VARIABLE, x", "KADMOS_HOST, 0.0.0.0", "KADMOS_ALLOW_FULL_DISKS, true", "KADMOS_URL, a",
            "KADMOS_TOKEN_FILE, a", "KADMOS_VERSION, 1", "KADMOS_JAR, a", "KADMOS_HOME, a", "KADMOS_INSTALL_DIR, a",
            "KADMOS_PEER_ADVERTISEDHOST, ''", "KADMOS_NAME, /web/kadmos", "KADMOS_ENV_LANG, C",
            "KADMOS_HTTP_AUTH_SERVICE_HOST, 10.0.0.1", "KADMOS_2_PORT_53_UDP_PROTO, udp", "SERVER_PROT, 1"})
    void takesVariablesThatAreSettingsOrAddressesOfServicesOrOfOtherPrograms(String variable, String value) {
        check(environment(Map.of(variable, value), Map.of(), Map.of()));
    }

    @ParameterizedTest
    @CsvSource({"KADMOS_PEER_PORT, kadmos.peer.port", "SERVER_PORT, server.port"})
    void takesNoSettingFromTheAddressOfAService(String variable, String setting) {
        StandardEnvironment environment = environment(Map.of(variable, "tcp://10.0.0.1:80", "KADMOS_NODE_NAME", "a"),
                Map.of(), Map.of(setting, "7"));
        check(environment);
        assertThat(environment.getProperty(setting)).isEqualTo("7");
        assertThat(environment.getProperty("kadmos.node.name")).isEqualTo("a");
    }

    @Test
    void refusesEmptyVariables() {
        assertThatThrownBy(() -> check(environment(Map.of("KADMOS_NODE_DATADIR", ""), Map.of(), Map.of())))
                .hasMessageStartingWith("invalid value \"\" for kadmos.node.data-dir: must be non-empty");
    }

    @ParameterizedTest
    @ValueSource(strings = {"kadmos.node.nmae", "kadmos.auth.mode", "server.prot"})
    void refusesPropertiesOfTheProcessAndOfFilesThatAreNoSettings(String name) {
        assertThatThrownBy(() -> check(environment(Map.of(), Map.of(name, "x"), Map.of())))
                .hasMessageStartingWith("unknown setting " + name);
        assertThatThrownBy(() -> check(environment(Map.of(), Map.of(), Map.of(name, "x"))))
                .hasMessageStartingWith("unknown setting " + name);
        check(environment(Map.of(), Map.of("java.home", "x"), Map.of("my.placeholder", "z")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
            "server.port=99999 | invalid value \"99999\" for server.port: must be between -1 and 65535",
            "management.server.port=65536 | invalid value \"65536\" for management.server.port: must be between",
            "server.ssl.bundle=web | invalid value \"web\" for server.ssl.bundle: must be the name of a bundle",
            "management.server.ssl.bundle=web | invalid value \"web\" for management.server.ssl.bundle: must be"})
    void rejectsInvalidAddresses(String setting, String line) {
        assertThatThrownBy(() -> ListeningAddresses.check(with(setting))).isInstanceOf(SettingException.class)
                .hasMessageStartingWith(line);
    }

    @Test
    void refusesWordsForNumbersAndUnknownHosts() {
        assertThatThrownBy(() -> ListeningAddresses.check(with("server.port=http"))).isInstanceOf(BindException.class);
        assertThatThrownBy(() -> ListeningAddresses.check(with("server.address=no.such.invalid")))
                .isInstanceOf(BindException.class);
    }

    @Test
    void refusesAPortThatIsTaken() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String port = String.valueOf(taken.getLocalPort());
            assertThatThrownBy(() -> ListeningAddresses.check(with("server.port=" + port)))
                    .hasMessageStartingWith("cannot listen on TCP port " + port + ": ")
                    .hasMessageContaining("server.port");
            assertThatThrownBy(() -> ListeningAddresses.check(with("management.server.port=" + port)))
                    .hasMessageContaining("management.server.port");
        }
        ListeningAddresses.check(with("management.server.port=-1"));
        ListeningAddresses.check(with("management.server.port=-2"));
        ListeningAddresses.check(with("server.port=-1"));
        ListeningAddresses.check(with("server.port=0"));
        ListeningAddresses.check(with("server.ssl.bundle="));
    }

    private static StandardEnvironment with(String setting) {
        int end = setting.indexOf('=');
        return environment(Map.of(), Map.of(), Map.of(setting.substring(0, end), setting.substring(end + 1)));
    }

    private static StandardEnvironment environment(Map<String, Object> variables, Map<String, Object> process,
            Map<String, Object> file) {
        StandardEnvironment environment = new StandardEnvironment();
        var sources = environment.getPropertySources();
        sources.replace(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
                new SystemEnvironmentPropertySource(
                        StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, variables));
        sources.replace(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME, new MapPropertySource(
                StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME, new TreeMap<>(process)));
        sources.addLast(new MapPropertySource("a file", file));
        ConfigurationPropertySources.attach(environment);
        return environment;
    }

    private static void check(StandardEnvironment environment) {
        try (GenericApplicationContext context = new GenericApplicationContext()) {
            context.setEnvironment(environment);
            new SettingsCheck().initialize(context);
        }
    }
}
