package io.kadmos.dht.register;

import static io.kadmos.dht.register.ThreeReplicaFixture.KEY;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.KeyEntry;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.register.coordinator.RangeClient;
import io.kadmos.dht.register.upkeep.TombstoneHiding;

/**
 * Scripted scenarios of hidden tombstones and confirmed slots (protocol.md R33, R34). Each returns whether a guarantee
 * was broken, and is empty if one of its steps did not happen.
 */
public final class AgingScenarios {

    private static final KeyRange ALL = KeyRange.of("", "");
    private static final Duration STEP = Duration.ofSeconds(5);
    /** On each side of the key, so that a listing starts a walk that covers the key. */
    private static final int OTHER_TOMBSTONES = 40;

    private final ScriptedReplicas script;
    private final ThreeReplicaFixture trio;

    private AgingScenarios(long seed) {
        script = new ScriptedReplicas(seed);
        trio = script.trio;
        for (ReplicaFixture each : trio.members) {
            each.replica.rows().keyOrder().start(trio, 1);
            new TombstoneHiding(each.context, each.replica, each.gateway().gateway()).start();
        }
        for (int i = 0; i < OTHER_TOMBSTONES; i++) {
            trio.allHold(Key.of("a" + i), trio.tombstone(1));
            trio.allHold(Key.of("z" + i), trio.tombstone(1));
        }
    }

    /** One member has missed a value, and only one has accepted its delete. */
    public static Optional<Boolean> deleteAtOneMember(long seed) {
        AgingScenarios aged = new AgingScenarios(seed);
        StoredRecord value = aged.trio.value(1);
        aged.script.a.hold(KEY, value);
        aged.script.c.hold(KEY, value);
        aged.script.a.hold(KEY, aged.trio.tombstone(1));
        return aged.reappearsAfterAListing();
    }

    /** A majority has inherited a tombstone that was never chosen, and the third member a later ballot of the value. */
    public static Optional<Boolean> inheritedDelete(long seed) {
        AgingScenarios aged = new AgingScenarios(seed);
        StoredRecord tombstone = aged.trio.tombstone(1);
        aged.script.a.hold(KEY, tombstone);
        aged.script.b.hold(KEY, tombstone);
        aged.script.c.hold(KEY, aged.trio.value(1));
        aged.trio.beginSecondEpoch();
        return aged.reappearsAfterAListing();
    }

    private Optional<Boolean> reappearsAfterAListing() {
        return hide(script.a) && hide(script.b)
                ? isListedWithout(script.c).filter(isListed -> !isListed)
                        .flatMap(_ -> script.readWithout(script.a, script.c)).map(read -> read.value().isPresent())
                : Optional.empty();
    }

    /** A key is created again while a member finds its tombstone chosen. Returns whether a listing misses the key. */
    public static Optional<Boolean> createdDuringAWalk(long seed) {
        AgingScenarios aged = new AgingScenarios(seed);
        ScriptedReplicas script = aged.script;
        aged.trio.allHold(KEY, aged.trio.tombstone(1));
        boolean hasHidden = aged.hide(script.c);
        int before = rows(script.a, 0).size();
        StoredRecord value = aged.trio.value(1);
        script.a.hold(KEY, value);
        script.b.hold(KEY, value);
        aged.trio.pass(STEP);
        return hasHidden && rows(script.a, 0).size() < before
                ? aged.isListedWithout(script.b).map(isListed -> !isListed)
                : Optional.empty();
    }

    /** Returns whether a subscriber that resumes from its oldest valid position would miss a hidden tombstone. */
    public static Optional<Boolean> resumedPastAHiddenDelete(long seed) {
        AgingScenarios aged = new AgingScenarios(seed);
        StoredRecord tombstone = aged.trio.tombstone(1);
        aged.trio.allHold(KEY, tombstone);
        boolean hasHidden = aged.hide(aged.script.a);
        aged.trio.pass(Duration.ofMinutes(9));
        return Optional.of(rows(aged.script.a, tombstone.accepted().hlc()).isEmpty()).filter(_ -> hasHidden);
    }

    /**
     * A majority has inherited a value that was never chosen, and compares digests with all members. Returns whether
     * the value disappears after a client has read it.
     */
    public static Optional<Boolean> stragglerCompared(long seed) {
        AgingScenarios aged = new AgingScenarios(seed);
        ScriptedReplicas script = aged.script;
        StoredRecord straggler = aged.trio.value(1);
        script.a.hold(KEY, straggler);
        script.b.hold(KEY, straggler);
        aged.trio.beginSecondEpoch();
        boolean hasCompared = aged.hide(script.a);
        return script.readWithout(script.c, script.a).filter(first -> hasCompared && first.value().isPresent())
                .flatMap(first -> script.readWithout(script.a, script.c).map(second -> !second.equals(first)));
    }

    /** Lets a member walk its index, and returns whether it lists fewer rows afterwards. */
    private boolean hide(ReplicaFixture member) {
        int before = rows(member, 0).size();
        trio.pass(STEP);
        return rows(member, 0).size() < before;
    }

    private static List<KeyEntry> rows(ReplicaFixture member, long since) {
        return ((Response.KeysListed) member.ask(new Request.ListKeys(ALL, 10, 0, since)).getFirst()).rows();
    }

    private Optional<Boolean> isListedWithout(ReplicaFixture isolated) {
        script.isolate(isolated);
        List<RangeOutcome> outcomes = new ArrayList<>();
        new RangeClient(script.a.gateway(isolated), RegisterSettings.DEFAULT, _ -> {}).list(
                new KeyRanges(List.of(KeyRange.of(KEY.text(), ""))), 10, ListingDetail.METADATA, Call.within(STEP),
                outcomes::add);
        trio.pass(STEP);
        return outcomes.stream().filter(RangePage.class::isInstance).map(RangePage.class::cast).findFirst()
                .map(page -> !page.entries().isEmpty());
    }
}
