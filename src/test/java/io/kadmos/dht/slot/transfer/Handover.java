package io.kadmos.dht.slot.transfer;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Request.FetchRecords;
import io.kadmos.dht.message.Request.ListSlots;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.register.ReplicaFixture;
import io.kadmos.dht.register.ThreeReplicaFixture;
import io.kadmos.dht.register.coordinator.write.Samples;

/**
 * Two nodes of a {@link ThreeReplicaFixture}: the source is the only member of all slots, and hands their rows over to
 * a joining replica.
 */
final class Handover {

    final ThreeReplicaFixture trio;
    final ReplicaFixture giver;
    final ReplicaFixture joiner;
    final List<Slot> slots;

    Handover(SlotSpace space) {
        trio = new ThreeReplicaFixture(space);
        giver = trio.first;
        joiner = trio.second;
        slots = IntStream.range(0, space.count()).mapToObj(Slot::new).toList();
        for (ReplicaFixture each : List.of(giver, joiner)) {
            each.context.table().adopt(new BootstrapRecord(List.of(giver.member), 1, space));
            each.context.table().trust().trustAsSoleReplica();
            new TransferServer(each.context, new TransferProgress()).register(each);
            // An empty batch response causes each request to be sent separately.
            each.on(ListSlots.class, (_, _, reply) -> reply.accept(new Response.SlotsListed(List.of())));
        }
    }

    /** Stores a value of the given size in a slot on the source, and returns its key. */
    Key offer(Slot slot, int bytes) {
        Key key = Stream.iterate(0, i -> i + 1).map(i -> Key.of("key-" + i))
                .filter(each -> giver.context.table().slotOf(each).equals(slot)).findFirst().orElseThrow();
        giver.hold(key, Samples.record(1, "x".repeat(bytes)));
        return key;
    }

    /** The joining replica learns that it succeeds the source in an epoch. */
    void appoint(Slot slot, int epoch) {
        joiner.context.table().learn(slot,
                new ConfigurationTransition(new Configuration(epoch - 1, List.of(giver.member)),
                        new Configuration(epoch, List.of(joiner.member))));
    }

    void untilRecordsAreOnTheirWay() {
        untilAskedForRecords(trio, giver);
    }

    /** Advances the time until a source receives a request for records, but not until its response arrives. */
    static void untilAskedForRecords(ThreeReplicaFixture trio, ReplicaFixture giver) {
        for (int i = 0; i < 100 && giver.asked.stream().noneMatch(Handover::asksForRecords); i++) {
            trio.pass(ofMillis(1));
        }
        assertThat(giver.asked).anyMatch(Handover::asksForRecords);
    }

    private static boolean asksForRecords(Request request) {
        return request instanceof FetchRecords || request instanceof Request.ScanRecords;
    }

    /** Advances the time, and returns the largest number of scans that have reached the source together. */
    long passAndCountScans(Duration time) {
        long most = 0;
        for (int millis = 0; millis < time.toMillis(); millis++) {
            int before = giver.asked.size();
            trio.pass(ofMillis(1));
            most = Math.max(most,
                    giver.asked.stream().skip(before).filter(Request.ScanRecords.class::isInstance).count());
        }
        return most;
    }

    /** The largest number of slots whose rows were requested from the source at the same time. */
    int mostSlotsAtOnce() {
        return giver.asked.stream().mapToInt(each -> each instanceof ListSlots(var requests) ? requests.size() : 1)
                .max().orElse(0);
    }
}
