package io.kadmos.dht.slot;

import java.util.Map;

import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotState;

/** Mutant: a replica responds before the decree that it promised, accepted or learned is durable. */
final class DecreeNotDurableMutant {

    private DecreeNotDurableMutant() {}

    static void replace(SlotTable table, Map<Slot, SlotState> news, Runnable whenDurable) {
        table.replace(news, () -> {});
        whenDurable.run();
    }
}
