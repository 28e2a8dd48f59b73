package io.kadmos.config.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

final class SettingNamesTest {

    private final SettingNames names = new SettingNames();

    @ParameterizedTest
    @ValueSource(strings = {"kadmos.node.data-dir", "kadmos.node.dataDir", "kadmos.node.data_dir",
            "kadmos.peer.seeds[1]",
            "server.port", "server.tomcat.threads.max", "logging.level.io.kadmos.dht", "logging.level[io.kadmos]",
            "spring.ssl.bundle.pem.web.keystore.certificate", "spring.config.additional-location", "debug",
            "management.endpoint.health.group.mine.include", "spring.application.json", "info.app.name"})
    void knowsEverySettingInEverySpelling(String name) {
        assertThat(names.knows(name)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"server.prot, server.port", "server.tomcat.thread.max, server.tomcat.threads.max",
            "kadmos.node.datadir2, kadmos.node.data-dir", "kadmos.peers.seed, kadmos.peer.seeds",
            "logging.file, logging.file.name", "spring.config.locaton, spring.config.location",
            "kadmos.http.max-inflight-requests, ''", "server, ''", "data-dir, kadmos.node.data-dir",
            "kadmos, ''", "x, ''"})
    void suggestsTheSettingForAMisspeltName(String name, String meant) {
        assertThat(names.knows(name)).isFalse();
        assertThat(names.meantBy(name).orElse("")).isEqualTo(meant);
    }

    @ParameterizedTest
    @CsvSource({"KADMOS_NODE_DATADIR, kadmos.node.data-dir", "KADMOS_NODE_DATA_DIR, kadmos.node.data-dir",
            "KADMOS_PEER_SEEDS_0_, kadmos.peer.seeds[0]", "KADMOS_PEER_SEEDS_0, kadmos.peer.seeds[0]",
            "SERVER_PORT, server.port", "SERVER_TOMCAT_THREADS_MAX, server.tomcat.threads.max",
            "LOGGING_LEVEL_IO_KADMOS, logging.level.io.kadmos",
            "KADMOSNODE_DATADIR, ''", "KADMOS_NODEDATADIR, ''", "KADMOS_NODE_DATADR, ''", "SERVER_PROT, ''"})
    void knowsTheVariablesThatSpringReads(String variable, String name) {
        assertThat(names.knowsVariable(variable)).isEqualTo(!name.isEmpty());
        if (!name.isEmpty()) {
            StandardEnvironment environment = new StandardEnvironment();
            environment.getPropertySources().replace(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
                    new SystemEnvironmentPropertySource(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
                            Map.of(variable, "here")));
            ConfigurationPropertySources.attach(environment);
            assertThat(environment.getProperty(name)).isEqualTo("here");
        }
    }

    @Test
    void suggestsTheVariableForAMisspeltName() {
        assertThat(names.variableMeantBy("KADMOS_NODE_DATADR")).contains("KADMOS_NODE_DATADIR");
        assertThat(names.variableMeantBy("KADMOSNODE_DATADIR")).contains("KADMOS_NODE_DATADIR");
        assertThat(names.variableMeantBy("SERVER_PROT")).contains("SERVER_PORT");
        assertThat(names.variableMeantBy("KADMOS_HOME")).isEmpty();
    }

    @Test
    void hasADescriptionOfEverySetting() {
        assertThat(SettingMetadata.read()).filteredOn(each -> each.name().startsWith("kadmos."))
                .isNotEmpty().allSatisfy(each -> assertThat(each.description()).as(each.name()).isNotEmpty())
                .extracting(SettingMetadata::name).containsExactlyInAnyOrderElementsOf(SettingNames.defaults().keySet()
                        .stream().filter(each -> each.startsWith("kadmos.")).toList());
        assertThat(SettingNames.defaults().keySet().stream().map(SettingNames::withoutIndex).distinct()
                .filter(each -> SettingMetadata.read().stream().noneMatch(known -> !known.isRemoved()
                        && (each.equals(known.name()) || (known.isOpen() && each.startsWith(known.name()))))))
                .as("settings in application.yml that Spring does not know").isEmpty();
    }
}
