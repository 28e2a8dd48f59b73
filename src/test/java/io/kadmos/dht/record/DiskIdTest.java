package io.kadmos.dht.record;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DiskIdTest {

    @Test
    void isOrderedAsOneUnsignedNumber() {
        assertThat(new DiskId(1, -1)).isGreaterThan(new DiskId(1, 1)).isLessThan(new DiskId(-1, 0));
    }
}
