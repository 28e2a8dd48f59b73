package io.kadmos.dht.register;

import static java.time.Duration.ofMillis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Stream;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.quorum.MemberCalls;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.runtime.FakeLoop;
import io.kadmos.dht.slot.transfer.LoneReplica;

/**
 * Three replicas that are the members of all slots, in this order, on one event loop in virtual time. They respond like
 * real nodes, but initiate nothing. A task's writes are durable when the task ends.
 */
public final class ThreeReplicaFixture extends FakeLoop {

    public static final Slot SLOT = new Slot(0);
    public static final SlotEpoch FIRST_EPOCH = new SlotEpoch(SLOT, 1);
    public static final SlotEpoch SECOND_EPOCH = new SlotEpoch(SLOT, 2);
    public static final Key KEY = keys(2).getFirst();
    public static final Key OTHER_KEY = keys(2).getLast();
    private static final Duration ONE_WAY = ofMillis(1);

    public final ReplicaFixture first;
    public final ReplicaFixture second;
    public final ReplicaFixture third;
    public final List<ReplicaFixture> members;
    /** Decides which requests never arrive. */
    public BiPredicate<ReplicaFixture, Request> isLost = (_, _) -> false;
    /** The callbacks of the lost requests, whose calls stay open unless a test ends them. */
    public final List<Consumer<CallResult>> lostCalls = new ArrayList<>();
    private final RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(1);

    /** A cluster of two slots. */
    public ThreeReplicaFixture() {
        this(new SlotSpace(1));
    }

    public ThreeReplicaFixture(SlotSpace slots) {
        MemberCalls calls = new MemberCalls((to, request, _, done) -> carry(to.id(), request, done), this,
                id -> Optional.of(new Contact(id, LoneReplica.OTHER_CONTACT.endpoint())));
        first = new ReplicaFixture(1, this, calls);
        second = new ReplicaFixture(2, this, calls);
        third = new ReplicaFixture(3, this, calls);
        members = List.of(first, second, third);
        BootstrapRecord bootstrapRecord = new BootstrapRecord(members.stream().map(each -> each.member).toList(), 3,
                slots);
        members.forEach(each -> each.adopt(bootstrapRecord));
    }

    /** Keys in the lower half of the slots, in row order. */
    public static List<Key> keys(int count) {
        return Stream.iterate(0, i -> i + 1).map(i -> Key.of("key-" + i)).filter(key -> key.id().high() >= 0)
                .limit(count).sorted(Key.BY_ID).toList();
    }

    /** A value that is newer than all previous ones. */
    public StoredRecord value(int epoch) {
        return record(epoch, false, RecordHeader.NEVER);
    }

    public StoredRecord tombstone(int epoch) {
        return record(epoch, true, RecordHeader.NEVER);
    }

    public StoredRecord expiringIn(Duration time) {
        return record(1, false, wallTime().plus(time).toEpochMilli());
    }

    /** Each record comes from a different gateway. */
    private StoredRecord record(int epoch, boolean isTombstone, long expiresAtMillis) {
        long now = third.context.clock().tick(wallTime());
        long gateway = random.nextLong();
        return new StoredRecord(
                new RecordHeader(new Ballot(epoch, now, gateway), new Version(now, gateway), isTombstone,
                        expiresAtMillis, WriteHistory.beginningIn(1)),
                Body.NONE);
    }

    public void allHold(Key key, StoredRecord record) {
        members.forEach(each -> each.hold(key, record));
    }

    /** Moves {@link #SLOT} to the next epoch with the same members, each of which keeps its rows. */
    public void beginSecondEpoch() {
        Configuration before = first.context.table().configuration(SLOT).orElseThrow();
        ConfigurationTransition next = new ConfigurationTransition(before, new Configuration(2, before.members()));
        for (ReplicaFixture each : members) {
            each.context.table().learn(SLOT, next);
            each.context.table().activate(SLOT, next, Set.of(), () -> {});
        }
        pass(Duration.ZERO);
    }

    public void pass(Duration time) {
        sync();
        run(time);
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
        return super.schedule(delay, () -> {
            task.run();
            sync();
        });
    }

    private void sync() {
        members.forEach(each -> each.disk.sync());
    }

    private void carry(Id to, Request request, Consumer<CallResult> done) {
        ReplicaFixture asked = members.stream().filter(each -> each.member.node().equals(to)).findFirst().orElseThrow();
        if (isLost.test(asked, request)) {
            lostCalls.add(done);
            return;
        }
        schedule(ONE_WAY, () -> asked.handle(request, LoneReplica.OTHER_CONTACT, reply -> schedule(ONE_WAY,
                () -> done.accept(new CallResult.Responded(reply, ONE_WAY.multipliedBy(2))))));
    }
}
