package io.kadmos.platform.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class InodesTest {

    @ParameterizedTest
    @CsvSource({"0, 0", "1000, 1000", "999, 1000000", "5000, -1", "-1, -1"})
    void assumesNoLimitIfTheNumbersCannotBeCounts(long total, long free) {
        assertThat(Inodes.reported(total, free)).isEqualTo(Inodes.UNLIMITED);
    }

    @Test
    void reportsAVolumeWithoutFreeInodes() {
        assertThat(Inodes.reported(150, 0)).isEqualTo(new Inodes(150, 0));
    }

    @Test
    void limitsHugeCountsSoThatTheirBytesDoNotOverflow() {
        assertThat(Inodes.reported(Long.MAX_VALUE, Long.MAX_VALUE - 1)).isEqualTo(Inodes.UNLIMITED);
    }
}
