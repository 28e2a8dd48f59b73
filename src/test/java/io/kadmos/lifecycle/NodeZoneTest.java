package io.kadmos.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.kubernetes.ZoneLookup;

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
}
