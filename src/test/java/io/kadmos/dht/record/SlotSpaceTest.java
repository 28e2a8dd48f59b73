package io.kadmos.dht.record;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SlotSpaceTest {

    @Test
    void endsBeforeTheSlotOfItsCount() {
        assertThat(new SlotSpace(3).contains(new Slot(7))).isTrue();
        assertThat(new SlotSpace(3).contains(new Slot(8))).isFalse();
    }

    @Test
    void itsSlotsAreOrderedByTheirIndex() {
        assertThat(new Slot(7)).isGreaterThan(new Slot(6)).isLessThan(new Slot(8));
    }
}
