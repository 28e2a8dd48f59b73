package io.kadmos.dht.slot.transfer;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Request.Accept;
import io.kadmos.dht.message.Request.PreCopy;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.register.ReplicaFixture;
import io.kadmos.dht.register.coordinator.write.Samples;

/**
 * Property test: the durable promise ceiling covers every row, however the row reaches a node and however far ahead its
 * ballot is. Otherwise, if the row became unreadable, the node would assume a promise lower than the ballot that it has
 * accepted (protocol.md R3).
 */
class CoveredRowsTest {

    private static final int STEPS = 60;
    private static final List<Key> KEYS = IntStream.range(0, 16).mapToObj(i -> Key.of("key-" + i)).toList();

    private final Handover handover = new Handover(new SlotSpace(2));
    private final ReplicaFixture joiner = handover.joiner;
    private long reading = joiner.context.clock().latest();

    static LongStream seeds() {
        return LongStream.range(0, 50);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noPreCopyStateTransferOrAcceptanceStoresARowAboveTheCeiling(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        new PreCopies(joiner.context, new TransferProgress(), _ -> false).register(joiner);
        joiner.context.table().onChange(new StateTransfers(joiner.context, new TransferProgress(), _ -> {})::changed);
        KEYS.forEach(key -> handover.giver.hold(key, later(1, random)));
        for (int step = 0; step < STEPS; step++) {
            Key key = KEYS.get(random.nextInt(KEYS.size()));
            Slot slot = joiner.context.table().slotOf(key);
            switch (random.nextInt(8)) {
                case 0 -> handover.appoint(slot, 2);
                case 1, 2 -> joiner.ask(new PreCopy(List.of(new SlotEpoch(slot, 1)), List.of(handover.giver.member)));
                case 3, 4 -> handover.giver.hold(key, later(1, random));
                default -> joiner.ask(new Accept(new SlotEpoch(slot, 2), key, later(2, random)));
            }
            passAndCheck(ofMillis(1));
        }
        handover.slots.forEach(slot -> handover.appoint(slot, 2));
        passAndCheck(Duration.ofSeconds(1));
        assertThat(KEYS).allSatisfy(key -> assertThat(joiner.held(key)).isPresent());
    }

    private StoredRecord later(int epoch, SplittableRandom random) {
        reading += 1 + random.nextLong(HybridClock.span(Duration.ofMinutes(1)));
        return Samples.record(new Ballot(epoch, reading, 7), 1, "value", RecordHeader.NEVER);
    }

    private void passAndCheck(Duration time) {
        handover.trio.pass(time);
        assertThat(KEYS.stream().flatMap(key -> joiner.held(key).stream()).map(record -> record.accepted().hlc()))
                .allMatch(accepted -> accepted <= joiner.replica.ceiling().durable());
    }
}
