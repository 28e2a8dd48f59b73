package io.kadmos.config.limits;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OpenFilesTest {

    @ParameterizedTest
    @CsvSource({"1024, 256", "10240, 4864", "0, 16", "-1, 16", "9223372036854775807, 2147483647"})
    void reservesDescriptorsForTheNode(long limit, int connections) {
        assertThat(new OpenFiles(limit).connectionsOfOnePort(0)).isEqualTo(connections);
    }

    @ParameterizedTest
    @CsvSource({"1024, 320, 96", "20000, 12180, 3654", "0, 16, 16", "9223372036854775807, 2147483647, 2147483647"})
    void streamsLeaveDescriptorsForOtherConnections(long limit, int streams, int connections) {
        assertThat(new OpenFiles(limit).followers()).isEqualTo(streams);
        assertThat(new OpenFiles(limit).connectionsOfOnePort(streams)).isEqualTo(connections);
    }
}
