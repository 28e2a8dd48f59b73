package io.kadmos.dht.slot.transfer;

import static io.kadmos.dht.register.ThreeReplicaFixture.FIRST_EPOCH;
import static io.kadmos.dht.register.ThreeReplicaFixture.SLOT;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Request.ListRows;
import io.kadmos.dht.message.Request.ListSlots;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.register.ReplicaFixture;
import io.kadmos.dht.register.ThreeReplicaFixture;

/** Three replicas of a slot that is large enough for segment digests, which begin a new epoch (protocol.md T14). */
public final class LargeSlotRenewal {

    static final int ROWS = 6_000;

    final ThreeReplicaFixture trio = new ThreeReplicaFixture();
    /** Every second key has a row at the start. */
    final List<Key> keys = ThreeReplicaFixture.keys(2 * ROWS);
    private final Map<Key, StoredRecord> chosen = new HashMap<>();
    private final RandomGenerator random;

    LargeSlotRenewal(long seed) {
        random = new SplittableRandom(seed);
        for (ReplicaFixture each : trio.members) {
            new TransferServer(each.context, new TransferProgress()).register(each);
            // An empty batch response causes each request to be sent separately.
            each.on(ListSlots.class, (_, _, reply) -> reply.accept(new Response.SlotsListed(List.of())));
        }
        for (int i = 0; i < keys.size(); i += 2) {
            write(keys.get(i), trio.members);
        }
    }

    /** Whether a replica becomes active without a chosen record, when each has missed a few writes. */
    public static Optional<Boolean> losesAWrite(long seed) {
        LargeSlotRenewal slot = new LargeSlotRenewal(seed);
        slot.listWhileWriting(slot.trio.members);
        slot.missWrites(30);
        return slot.renew(slot.trio.members) ? Optional.of(!slot.allHoldWhatWasChosen()) : Optional.empty();
    }

    /** Lists the slot as a proposer does before a renewal, with a write after each page. */
    void listWhileWriting(List<ReplicaFixture> members) {
        for (ReplicaFixture member : members) {
            Response.Rows page = (Response.Rows) member.ask(new ListRows(FIRST_EPOCH, null)).getFirst();
            while (page.more()) {
                write(anyKey(), trio.members);
                page = (Response.Rows) member.ask(new ListRows(FIRST_EPOCH, page.rows().getLast().key())).getFirst();
            }
        }
    }

    /** Writes to the first, the last and random keys. Each write misses one member. */
    void missWrites(int count) {
        Stream.concat(Stream.of(keys.getFirst(), keys.getLast()), Stream.generate(this::anyKey)).limit(count)
                .forEach(key -> {
                    int first = random.nextInt(3);
                    write(key, List.of(trio.members.get(first), trio.members.get((first + 1) % 3)));
                });
    }

    /** Runs the state transfers of some members, and returns whether all of them become active. */
    boolean renew(List<ReplicaFixture> members) {
        List<Member> all = trio.members.stream().map(each -> each.member).toList();
        List<Slot> activated = new ArrayList<>();
        for (ReplicaFixture each : members) {
            each.context.table().learn(SLOT,
                    new ConfigurationTransition(new Configuration(1, all), new Configuration(2, all)));
            new StateTransfers(each.context, new TransferProgress(), activated::add).changed(SLOT);
        }
        trio.pass(Duration.ofSeconds(5));
        return activated.size() == members.size();
    }

    boolean allHoldWhatWasChosen() {
        return trio.members.stream().allMatch(
                each -> keys.stream().allMatch(key -> each.held(key).equals(Optional.ofNullable(chosen.get(key)))));
    }

    private Key anyKey() {
        return keys.get(random.nextInt(keys.size()));
    }

    private void write(Key key, List<ReplicaFixture> members) {
        StoredRecord record = trio.tombstone(1);
        members.forEach(each -> each.hold(key, record));
        chosen.put(key, record);
    }
}
