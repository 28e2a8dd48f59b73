package io.kadmos.dht.register.upkeep;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.SlotDigest;
import io.kadmos.dht.quorum.Parallel;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.register.coordinator.RegisterClient;
import io.kadmos.dht.register.replica.ReplicaContext;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.rpc.HandlerRegistry;

/**
 * Proves that this node's replicas durably hold every write that was acknowledged before a check began, or a later
 * write (protocol.md R35).
 *
 * <p>
 * Such a write is on a quorum. So it is enough that this replica, at some time after the check began, has held all that
 * each other member held, and that its disk has synced since. Each slot and member needs that evidence only once, so
 * writers that never pause cannot keep a check from ending. Concurrent checks share their comparisons. Event loop only.
 */
public final class ReplicaProof {

    /** The oldest check is forgotten beyond this number, and begins again with its next request. */
    private static final int MAX_CHECKS = 1_024;
    private static final int SLOTS_PER_REQUEST = 256;
    private static final int CONCURRENT_PULLS = 4;
    /** Without a request for this long, the comparisons stop. */
    private static final Duration ABANDONED_AFTER = Duration.ofSeconds(10);

    private final ReplicaContext replica;
    private final RegisterClient registers;
    private final BooleanSupplier hasUnreadableData;
    private final MissingRows missing;
    /** Checks are numbered in the order of their first requests. */
    private final SequencedMap<Id, Long> checks = new LinkedHashMap<>();
    /** The number of the latest check that had begun before each successful comparison. Its order has no effect. */
    private final Map<Comparison, Long> proven = new HashMap<>();
    /** Never iterated. */
    private final Set<Member> beingCompared = new HashSet<>();
    private long latestCheck;
    private Duration lastRequest = Duration.ZERO;

    private record Comparison(SlotEpoch where, Member member) {}

    /** Compares nothing until a request arrives. Unreadable data changes no digest, so it needs its own check. */
    public ReplicaProof(ReplicaContext replica, RegisterClient registers, BooleanSupplier hasUnreadableData) {
        this.replica = replica;
        this.registers = registers;
        this.hasUnreadableData = hasUnreadableData;
        this.missing = new MissingRows(registers.gateway(), replica.rows().recounts());
    }

    /** Registers the request handler. */
    public void register(HandlerRegistry server) {
        server.on(Request.CheckReplicas.class, (request, _, reply) -> reply.accept(advance(request.check())));
    }

    /** Starts the comparisons that a check still needs, and returns the slots that need none. */
    private Response advance(Id id) {
        lastRequest = registers.gateway().loop().uptime();
        long check = checks.computeIfAbsent(id, _ -> ++latestCheck);
        if (checks.size() > MAX_CHECKS) {
            checks.pollFirstEntry();
        }
        proven.keySet().removeIf(each -> !isServed(each.where()));
        List<SlotEpoch> confirmed = new ArrayList<>();
        Map<Member, List<SlotEpoch>> open = new LinkedHashMap<>();
        for (Slot slot : replica.table().served()) {
            Configuration configuration = replica.table().configuration(slot).orElseThrow();
            SlotEpoch where = new SlotEpoch(slot, configuration.epoch());
            List<Member> unproven = configuration.members().stream().filter(member -> !member.equals(replica.self())
                    && proven.getOrDefault(new Comparison(where, member), 0L) < check).toList();
            unproven.forEach(member -> open.computeIfAbsent(member, _ -> new ArrayList<>()).add(where));
            if (unproven.isEmpty() && isServed(where) && !replica.rows().recounts().isInDoubt(slot)) {
                confirmed.add(where);
            }
        }
        open.forEach((member, slots) -> {
            if (beingCompared.add(member)) {
                // Otherwise the comparisons with several members would pull the same rows at the same time.
                Collections.rotate(slots, member.node().low());
                compare(member, slots);
            }
        });
        return new Response.ReplicasChecked(hasUnreadableData.getAsBoolean() ? List.of() : confirmed);
    }

    /** Compares the digests twice before it pulls, because a write in flight makes a slot differ briefly. */
    private void compare(Member member, List<SlotEpoch> slots) {
        if (slots.isEmpty() || !isWorthAsking(member)) {
            beingCompared.remove(member);
            return;
        }
        List<SlotEpoch> batch = slots.subList(0, Math.min(SLOTS_PER_REQUEST, slots.size()));
        compareDigests(member, batch, differing -> compareDigests(member, differing,
                still -> Parallel.forEach(still, CONCURRENT_PULLS, (where, done) -> pull(member, where, done),
                        () -> compare(member, slots.subList(batch.size(), slots.size())))));
    }

    /**
     * Finds the slots in which a member's digest differs. A member omits both the equal slots and those that it does
     * not serve. Each slot is therefore sent twice, once with a wrong digest, and is equal if the response names it
     * exactly once.
     */
    private void compareDigests(Member member, List<SlotEpoch> slots, Consumer<List<SlotEpoch>> differing) {
        if (slots.isEmpty()) {
            differing.accept(slots);
            return;
        }
        long check = latestCheck;
        List<SlotDigest> digests = slots.stream().flatMap(where -> {
            long digest = replica.rows().digest(where.slot());
            return Stream.of(new SlotDigest(where, digest), new SlotDigest(where, ~digest));
        }).toList();
        registers.gateway().members().ask(member, new Request.CompareSlots(digests), SlotPull.CALL, result -> {
            List<Slot> named = result instanceof CallResult.Responded(Response.DifferingSlots(var all, _), _)
                    ? all
                    : List.of();
            Map<Integer, List<SlotEpoch>> byMentions = slots.stream()
                    .collect(Collectors.groupingBy(where -> Collections.frequency(named, where.slot())));
            recordOnceDurable(member, byMentions.getOrDefault(1, List.of()), check,
                    () -> differing.accept(byMentions.getOrDefault(2, List.of())));
        });
    }

    private void pull(Member member, SlotEpoch where, Runnable done) {
        if (!isWorthAsking(member) || !isServed(where)) {
            done.run();
            return;
        }
        long check = latestCheck;
        new SlotPull(replica, registers, missing, member, where).startAsProof(result -> recordOnceDurable(member,
                result == SlotPull.Result.COMPLETE ? List.of(where) : List.of(), check, done));
    }

    /** Digests and rows include writes that are not synced yet. */
    private void recordOnceDurable(Member member, List<SlotEpoch> slots, long check, Runnable done) {
        replica.rows().whenDigestsAreDurable(() -> {
            slots.forEach(where -> proven.put(new Comparison(where, member), check));
            done.run();
        });
    }

    private boolean isServed(SlotEpoch where) {
        return replica.table().refusal(where).isEmpty();
    }

    private boolean isWorthAsking(Member member) {
        return registers.gateway().members().isLikelyToRespond(member)
                && registers.gateway().loop().uptime().minus(lastRequest).compareTo(ABANDONED_AFTER) < 0;
    }
}
