package io.kadmos.dht.node;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.Membership;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.slot.Roster;
import io.kadmos.dht.slot.Roster.Duty;
import io.kadmos.dht.slot.SlotTable;
import io.kadmos.dht.status.SlotActivity;

/**
 * Which replicas are active, and for how long the others have not been. The status, its metrics and the stop check all
 * use this view. No decision of the protocol does. Event loop only.
 *
 * <p><b>Problem.</b> A running node is not an active replica until its state transfer has ended, and only that node
 * knows when that is. And a replica that has been missing for seconds calls for other advice than one that has been
 * missing for minutes.
 *
 * <p><b>Approach.</b> After the slots of a member have changed, this node polls the member until it serves them all. A
 * cluster at rest therefore sends nothing. Only a response shows that a replica is inactive, and never silence.
 */
final class ReplicaActivity {

    /** Every move makes replicas inactive for a moment, which is no outage. */
    private static final Duration STUCK_AFTER = Duration.ofSeconds(5);
    /** Longer than a restart or a pause of a node usually takes. */
    private static final Duration LOST_AFTER = Duration.ofMinutes(2);
    private static final Duration TICK = Duration.ofSeconds(1);
    /** A response may list all slots of a node whose link is busy with state transfers. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(3);
    private static final int MAX_POLLS_PER_TICK = 4;
    private static final Call CALL = Call.within(Duration.ofSeconds(2));

    private final GatewayContext gateway;
    private final SlotTable table;
    private final Membership membership;
    /** The members of the slots' newest configurations. The order of iteration has no effect. */
    private final Map<Member, Observation> observations = new HashMap<>();

    /** What this node has seen of one member. */
    private static final class Observation {

        /** The uptime at which the member last served. Until it was first observed, it may have served. */
        private Duration servedAt;
        private Duration askedAt = Duration.ZERO;
        /** The digest of the slots that the member should have served when it last responded. */
        private long digest;
        /** The slots that it did not serve then. */
        private Map<Slot, Inactivity> inactive = Map.of();

        Observation(Duration now) {
            this.servedAt = now;
        }

        /** Leaves the inactive replicas in doubt, so that the member is polled when it returns. */
        void forgetInactivity() {
            if (!inactive.isEmpty()) {
                inactive = Map.of();
                digest = 0;
            }
        }
    }

    /** The uptimes of the first and the latest of consecutive responses in which a replica was inactive. */
    private record Inactivity(int epoch, Duration first, Duration latest) {}

    ReplicaActivity(GatewayContext gateway, Membership membership) {
        this.gateway = gateway;
        this.table = gateway.table();
        this.membership = membership;
    }

    /** Observes the members until the loop stops. */
    void start() {
        gateway.loop().schedule(TICK, () -> {
            tick();
            start();
        });
    }

    /** Whether the node of a member is running with that disk, and serves the replicas that are active. */
    boolean isServing(Member member) {
        return member.equals(table.self())
                ? membership.introduction().state().serves()
                : membership.peer(member.node())
                        .filter(peer -> peer.state().serves() && peer.asMember().equals(member)).isPresent();
    }

    /** The members of each slot that have been inactive for longer than a move takes. Empty in a healthy cluster. */
    Map<Slot, Set<Member>> stuck() {
        Map<Slot, Set<Member>> stuck = new HashMap<>();
        observations.forEach((member, seen) -> seen.inactive.keySet().stream()
                .filter(slot -> isInactiveFor(STUCK_AFTER, seen, slot))
                .forEach(slot -> stuck.computeIfAbsent(slot, _ -> new HashSet<>()).add(member)));
        return stuck;
    }

    /**
     * Polls some nodes now, and reports all slots in ascending order within the call's timeout.
     *
     * @param comparison asks a node for newer configurations, and may never end
     */
    void poll(Set<Id> nodes, BiConsumer<Member, Runnable> comparison, Call call, Consumer<List<SlotActivity>> done) {
        new ActivityPoll(gateway, comparison, served -> {
            recordResponses(served);
            List<SlotActivity> slots = new ArrayList<>();
            for (SlotState state : table.states()) {
                slots.add(activity(new Slot(slots.size()), state.transition(), served));
            }
            done.accept(slots);
        }).start(table.roster().ofNodes().values().stream().filter(duty -> nodes.contains(duty.member().node()))
                .toList(), call);
    }

    private void tick() {
        Duration now = gateway.loop().uptime();
        List<Duty> duties = List.copyOf(table.roster().duties());
        observations.keySet().retainAll(duties.stream().map(Duty::member).collect(Collectors.toSet()));
        List<Duty> due = new ArrayList<>();
        for (Duty duty : duties) {
            Observation seen = observationOf(duty);
            if (!isServing(duty.member())) {
                seen.forgetInactivity();
                continue;
            }
            seen.servedAt = now;
            boolean isInDoubt = seen.digest != duty.digest() || !seen.inactive.isEmpty();
            if (duty.member().equals(table.self())) {
                if (isInDoubt || table.open().digest() != duty.digest()) {
                    recordResponse(duty, Roster.epochs(table.open().epochs()));
                }
            } else if (isInDoubt && now.minus(seen.askedAt).compareTo(POLL_INTERVAL) >= 0) {
                due.add(duty);
            }
        }
        due.stream().sorted(Comparator.comparing(duty -> observationOf(duty).askedAt)).limit(MAX_POLLS_PER_TICK)
                .forEach(duty -> {
                    observationOf(duty).askedAt = now;
                    new ActivityPoll(gateway, (_, ended) -> ended.run(), this::recordResponses).start(List.of(duty),
                            CALL);
                });
    }

    /** The members of the first epoch need no state transfer (protocol.md F8), and so no poll. */
    private Observation observationOf(Duty duty) {
        return observations.computeIfAbsent(duty.member(), _ -> {
            Observation first = new Observation(gateway.loop().uptime());
            if (duty.epochs().values().stream().allMatch(epoch -> epoch == BootstrapRecord.EPOCH)) {
                first.digest = duty.digest();
            }
            return first;
        });
    }

    private void recordResponses(Map<Id, Map<Slot, Integer>> served) {
        for (Duty duty : table.roster().duties()) {
            Map<Slot, Integer> epochs = served.get(duty.member().node());
            if (epochs != null && isServing(duty.member())) {
                recordResponse(duty, epochs);
            }
        }
    }

    private void recordResponse(Duty duty, Map<Slot, Integer> served) {
        Duration now = gateway.loop().uptime();
        Observation seen = observationOf(duty);
        Map<Slot, Inactivity> inactive = new HashMap<>();
        duty.epochs().forEach((slot, epoch) -> {
            if (Integer.compareUnsigned(served.getOrDefault(slot, 0), epoch) < 0) {
                Inactivity known = seen.inactive.get(slot);
                Duration first = known != null && known.epoch == epoch ? known.first : now;
                inactive.put(slot, new Inactivity(epoch, first, now));
            }
        });
        seen.digest = duty.digest();
        seen.inactive = inactive;
    }

    private boolean isInactiveFor(Duration time, Observation seen, Slot slot) {
        Inactivity known = seen.inactive.get(slot);
        return known != null && known.latest.minus(known.first).compareTo(time) >= 0
                && table.configuration(slot).filter(current -> current.epoch() == known.epoch).isPresent();
    }

    private SlotActivity activity(Slot slot, ConfigurationTransition known, Map<Id, Map<Slot, Integer>> served) {
        Set<Id> active = new HashSet<>();
        boolean isOutdated = false;
        for (Map.Entry<Id, Map<Slot, Integer>> node : served.entrySet()) {
            Integer epoch = node.getValue().get(slot);
            if (epoch != null && epoch == known.epoch()) {
                active.add(node.getKey());
            }
            isOutdated |= epoch != null && Integer.compareUnsigned(epoch, known.epoch()) > 0;
        }
        Set<Member> lost = Stream.concat(Stream.of(known.current()), Stream.ofNullable(known.previous()))
                .flatMap(configuration -> configuration.members().stream())
                .filter(member -> isLost(member, slot, known)).collect(Collectors.toSet());
        return new SlotActivity(known, active, lost, isOutdated);
    }

    private boolean isLost(Member member, Slot slot, ConfigurationTransition known) {
        Observation seen = observations.get(member);
        if (seen == null) { // it is about to be observed, or has left all its slots
            return !known.current().contains(member) && !isServing(member);
        }
        return isInactiveFor(LOST_AFTER, seen, slot)
                || (!isServing(member) && gateway.loop().uptime().minus(seen.servedAt).compareTo(LOST_AFTER) >= 0);
    }
}
