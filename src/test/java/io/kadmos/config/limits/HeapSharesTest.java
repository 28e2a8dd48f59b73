package io.kadmos.config.limits;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.channel.Channel;
import io.kadmos.dht.record.Body;

final class HeapSharesTest {

    private static final long MIB = 1 << 20;

    @ParameterizedTest
    @ValueSource(longs = {60, 64, 128, 256, 512, 4_096, 65_536, 1 << 20})
    void sharesFitTheHeapEvenIfValuesTakeTwiceTheirLength(long heapMib) {
        HeapShares shares = HeapShares.of(heapMib * MIB);
        long values = shares.clientBytes() + (long) shares.valuesUnderWay() * Body.MAX_VALUE_BYTES
                + shares.diskQueueBytes() + shares.rowCacheBytes();
        assertThat(2 * values).isLessThanOrEqualTo(heapMib * MIB - 32 * MIB);
        assertThat(shares.memoryDiskBytes()).isLessThan(heapMib * MIB / 3);
        assertThat(shares.reassemblyBytes()).isGreaterThanOrEqualTo(Channel.MAX_MESSAGE_BYTES);
        assertThat(shares.sendingBytes()).isGreaterThanOrEqualTo(2 * Channel.MAX_MESSAGE_BYTES);
        assertThat(shares.blockCacheBytes()).isBetween(16 * MIB, 1_024 * MIB)
                .isLessThanOrEqualTo(Math.max(16, heapMib / 8) * MIB);
    }

    @Test
    void aValueOfTheLargestSizeFitsIntoTheSmallestHeap() {
        HeapShares shares = HeapShares.of(HeapShares.MIN_BYTES);
        assertThat(shares.clientBytes() / 8 * 7).isGreaterThan(2 * Body.MAX_VALUE_BYTES);
        assertThat(shares.memoryDiskBytes()).isGreaterThan(4 * Body.MAX_VALUE_BYTES);
        assertThat(shares.connections()).isGreaterThan(100);
    }

    @Test
    void aSmallerHeapGetsTheSmallestShares() {
        assertThat(HeapShares.of(48 * MIB)).isEqualTo(HeapShares.of(HeapShares.MIN_BYTES));
    }
}
