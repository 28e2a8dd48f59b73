package io.kadmos.config.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;

import io.kadmos.config.settings.KadmosSettings;
import io.kadmos.config.settings.SettingsOnly;
import io.kadmos.kubernetes.ZoneLookup;
import io.kadmos.lifecycle.NodeZone;

class NodeZoneTest {

    private static final ZoneLookup FAILED = new ZoneLookup.Failed("the API server did not respond");

    @Test
    void aFailedLookupFallsBackOnTheLastSuccessfulOne(@TempDir Path directory) {
        Optional<Path> file = Optional.of(directory.resolve("zone"));
        assertThat(NodeZone.of(FAILED, file)).isEmpty();
        for (Optional<String> zone : List.of(Optional.of("zone-a"), Optional.of("b"), Optional.<String>empty())) {
            assertThat(NodeZone.of(new ZoneLookup.Found(zone), file)).isEqualTo(zone);
            assertThat(NodeZone.of(FAILED, file)).isEqualTo(zone);
        }
    }

    @Test
    void keepsTheConfiguredZoneUntilItIsChangedOrRemoved(@TempDir Path directory) {
        assertThat(start(directory, "zone=a")).contains("a");
        assertThat(start(directory)).contains("a");
        assertThat(start(directory, "zone=b")).contains("b");
        assertThat(start(directory, "zone=")).contains("b");
        assertThat(start(directory, "zone=c", "remember-zone=false")).contains("c");
        assertThat(start(directory)).isEmpty();
    }

    private static Optional<String> start(Path directory, String... settings) {
        try (var context = new SpringApplicationBuilder(SettingsOnly.class).web(WebApplicationType.NONE)
                .run(Stream.concat(Stream.of("data-dir=" + directory), Stream.of(settings))
                        .map(setting -> "--kadmos.node." + setting).toArray(String[]::new))) {
            return ZoneSource.zone(context.getBean(KadmosSettings.class), context.getEnvironment());
        }
    }
}
