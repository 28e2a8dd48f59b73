package io.kadmos.dht.register.backup;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.quorum.Parallel;
import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.register.coordinator.round.PreferredMembers;
import io.kadmos.dht.rpc.CallResult;

/** The snapshots that the nodes took at one moment, and the configurations that they must cover. Event loop only. */
final class NodeSnapshots {

    /** Retransmissions fit in this time, and a node that has just died does not delay an export for long. */
    private static final Call CALL = Call.within(Duration.ofSeconds(2));

    private final PreferredMembers members;
    private final List<Configuration> configurations;
    private final Map<Id, NodeSnapshot> byNode = new LinkedHashMap<>();

    NodeSnapshots(PreferredMembers members, List<Configuration> configurations) {
        this.members = members;
        this.configurations = configurations;
    }

    void add(NodeSnapshot snapshot) {
        byNode.put(snapshot.member().node(), snapshot);
    }

    /** Forgets the snapshot of a node that no longer has it. */
    void remove(Member member) {
        byNode.remove(member.node());
    }

    Configuration configuration(Slot slot) {
        return configurations.get(slot.index());
    }

    /** The snapshot of a member, if it counts for a slot. */
    Optional<NodeSnapshot> of(Member member, Slot slot) {
        return Optional.ofNullable(byNode.get(member.node())).filter(each -> each.covers(slot, configuration(slot)));
    }

    /** Whether every slot has a quorum of snapshots. */
    boolean coverEverySlot() {
        return hasQuorums((slot, member) -> of(member, slot).isPresent());
    }

    /** Whether every slot has a quorum of members that match. */
    boolean hasQuorums(BiPredicate<Slot, Member> counts) {
        return IntStream.range(0, configurations.size()).mapToObj(Slot::new)
                .allMatch(slot -> Votes.cast(configuration(slot), member -> counts.test(slot, member)).isWon());
    }

    /** Ends the holds, and drops every snapshot whose node does not confirm that its hold lasted until then. */
    void release(Runnable done) {
        List<NodeSnapshot> all = List.copyOf(byNode.values());
        Parallel.forEach(all, all.size(), (snapshot, ended) -> keep(snapshot, result -> {
            if (!(result instanceof CallResult.Responded(Response.SnapshotKept(), _))) {
                remove(snapshot.member());
                drop(snapshot);
            }
            ended.run();
        }), done);
    }

    /** Asks the nodes to keep their snapshots. If that fails, the next read from the node finds out. */
    void renew() {
        byNode.values().forEach(snapshot -> keep(snapshot, _ -> {}));
    }

    private void keep(NodeSnapshot snapshot, Consumer<CallResult> done) {
        members.ask(snapshot.member(), new Request.KeepSnapshot(snapshot.number()), CALL, done);
    }

    void dropAll() {
        byNode.values().forEach(this::drop);
        byNode.clear();
    }

    /** Asks a node to drop its snapshot. If the request fails, the node drops the snapshot after its timeout. */
    void drop(NodeSnapshot snapshot) {
        members.ask(snapshot.member(), new Request.DropSnapshot(snapshot.number()), CALL, _ -> {});
    }
}
