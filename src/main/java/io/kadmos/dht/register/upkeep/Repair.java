package io.kadmos.dht.register.upkeep;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Request.CompareSlots;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.SlotDigest;
import io.kadmos.dht.quorum.Parallel;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.register.coordinator.RegisterClient;
import io.kadmos.dht.register.coordinator.round.PreferredMembers;
import io.kadmos.dht.register.replica.ReplicaContext;
import io.kadmos.dht.register.upkeep.MissedWrites.Comparison;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.runtime.EventLoop;

/**
 * Anti-entropy repair: brings this replica up to date with the other members of its slots (protocol.md R16). It asks
 * each member in turn which of their common slots differ, with 512 digests per request. It compares the differing slots
 * again, since an in-flight write makes a slot differ briefly, and then pulls those that still differ from that member.
 * In this way, a write that two of three members acknowledged reaches the third. A comparison covers all common slots,
 * and only one runs per member. Every member repairs itself, so pulling is enough. Event loop only.
 */
public final class Repair {

    /** Digests per request, so that the request stays small. */
    private static final int DIGESTS_PER_REQUEST = 512;
    /** Each pull holds at most one value in memory. */
    private static final int CONCURRENT_PULLS = 4;

    private final ReplicaContext replica;
    private final PreferredMembers members;
    private final RegisterClient registers;
    private final EventLoop loop;
    private final RandomGenerator random;
    private final Duration interval;
    private final MissingRows missing;
    private final MissedWrites missed;
    private final Queue<Member> waiting = new ArrayDeque<>();
    /** Never iterated. */
    private final Set<Member> beingCompared = new HashSet<>();

    /**
     * A repair that pauses before each comparison for {@code interval} divided by the number of members that are still
     * to be compared in this turn, give or take half.
     */
    public Repair(ReplicaContext replica, PreferredMembers members, RegisterClient registers, EventLoop loop,
            RandomGenerator random,
            Duration interval) {
        this.replica = replica;
        this.members = members;
        this.registers = registers;
        this.loop = loop;
        this.random = random;
        this.interval = interval;
        this.missing = new MissingRows(registers.gateway(), replica.rows().recounts());
        this.missed = new MissedWrites(loop, () -> neighbours().keySet());
    }

    /** Starts comparing, until the loop stops. */
    public void start() {
        checkForPause();
        scheduleNext();
    }

    /**
     * Detects a pause of this node. Must be called at least once per second, so that a longer gap shows that this node
     * was frozen.
     */
    public void checkForPause() {
        missed.checkForPause();
    }

    /** Whether this replica may still lack writes from while it was down, frozen or cut off. */
    public boolean isCatchingUp() {
        return missed.mayExist();
    }

    private void scheduleNext() {
        Duration pause = interval.dividedBy(Math.max(1, waiting.size()));
        loop.schedule(pause.dividedBy(2).plusMillis(random.nextLong(pause.toMillis() + 1)), this::next);
    }

    /**
     * Handles another node's change of state. A node that became active may have data that this replica missed, so the
     * two are compared immediately.
     */
    public void entered(Id node, NodeState state) {
        if (state == NodeState.ACTIVE) {
            neighbours().keySet().stream().filter(member -> member.node().equals(node)).forEach(this::compare);
        } else if (state == NodeState.SUSPECT) {
            neighbours().keySet().stream().filter(member -> member.node().equals(node)).forEach(missed::lostContact);
        }
    }

    private void next() {
        if (waiting.isEmpty()) {
            waiting.addAll(neighbours().keySet());
        }
        Member member = waiting.poll();
        if (member != null) {
            compare(member);
        }
        scheduleNext();
    }

    /** The other members of the slots that this node serves, each with the slots that it shares with this node. */
    private Map<Member, List<SlotEpoch>> neighbours() {
        Map<Member, List<SlotEpoch>> neighbours = new TreeMap<>(
                Comparator.comparing(Member::node).thenComparing(Member::disk));
        for (Slot slot : replica.table().served()) {
            Configuration configuration = replica.table().configuration(slot).orElseThrow();
            for (Member member : configuration.members()) {
                if (!member.equals(replica.self())) {
                    neighbours.computeIfAbsent(member, _ -> new ArrayList<>())
                            .add(new SlotEpoch(slot, configuration.epoch()));
                }
            }
        }
        return neighbours;
    }

    private void compare(Member member) {
        List<SlotEpoch> shared = neighbours().getOrDefault(member, List.of());
        if (!shared.isEmpty() && beingCompared.add(member)) {
            // Otherwise comparisons with several members would pull the same rows at the same time.
            Collections.rotate(shared, random.nextInt(shared.size()));
            compare(missed.beginComparison(member), shared);
        }
    }

    private void compare(Comparison comparison, List<SlotEpoch> shared) {
        Member member = comparison.member();
        if (shared.isEmpty()) {
            beingCompared.remove(member);
            comparison.end();
            return;
        }
        List<SlotEpoch> now = shared.subList(0, Math.min(DIGESTS_PER_REQUEST, shared.size()));
        whichDiffer(member, now, differing -> whichDiffer(member, differing,
                still -> Parallel.forEach(still, CONCURRENT_PULLS, (where, done) -> pull(comparison, where, done),
                        () -> {
                            new EqualSlots(replica, members).confirm(member, now);
                            compare(comparison, shared.subList(now.size(), shared.size()));
                        })));
    }

    /** Ends the comparison if the member does not respond. */
    private void whichDiffer(Member member, List<SlotEpoch> among, Consumer<List<SlotEpoch>> found) {
        if (among.isEmpty()) {
            found.accept(among);
            return;
        }
        List<SlotDigest> digests = among.stream()
                .map(where -> new SlotDigest(where, replica.rows().digest(where.slot()))).toList();
        members.ask(member, new CompareSlots(digests), SlotPull.CALL, result -> {
            if (result instanceof CallResult.Responded(Response.DifferingSlots(var slots, _), _)) {
                found.accept(among.stream().filter(where -> slots.contains(where.slot())).toList());
            } else {
                beingCompared.remove(member);
            }
        });
    }

    private void pull(Comparison comparison, SlotEpoch where, Runnable done) {
        if (members.isLikelyToRespond(comparison.member())) {
            new SlotPull(replica, registers, missing, comparison.member(), where).start(result -> {
                comparison.pulled(result);
                done.run();
            });
        } else {
            comparison.pulled(SlotPull.Result.FAILED);
            done.run();
        }
    }
}
