package io.kadmos.dht.register;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.dht.record.WriteHistory;

final class LastWriteTest {

    @ParameterizedTest
    @CsvSource({"4, false, true", "5, false, true", "6, true, true", "6, false, false"})
    void trustsAnEmptyHistoryOnlyIfNoTombstoneCanHaveBeenDropped(int chainEpoch, boolean isRecent, boolean expected) {
        LastWrite read = new LastWrite(WriteHistory.beginningIn(4), 5, () -> isRecent);

        assertThat(read.isStillLastIn(WriteHistory.beginningIn(chainEpoch))).isEqualTo(expected);
    }
}
