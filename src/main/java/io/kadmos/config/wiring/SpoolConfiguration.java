package io.kadmos.config.wiring;

import java.nio.file.Path;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import io.kadmos.config.node.NodeStorage;
import io.kadmos.config.settings.KadmosSettings;
import io.kadmos.config.settings.KadmosSettings.Storage.Engine;
import io.kadmos.http.common.Spools;

/** Chooses where HTTP/1.0 responses are spooled. */
@Configuration(proxyBeanMethods = false)
class SpoolConfiguration {

    /** In the data directory if the node has one: the temporary directory of a container is small. */
    @Bean
    Spools spools(KadmosSettings settings, NodeStorage storage) {
        return new Spools(settings.storage().engine() == Engine.MEMORY
                ? Path.of(System.getProperty("java.io.tmpdir"))
                : settings.node().dataDir(), Spools.MAX_BYTES, storage.spoolBytes());
    }
}
