package io.kadmos.dht.register.upkeep;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.message.Request.CompareSlots;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.SlotDigest;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.register.coordinator.round.PreferredMembers;
import io.kadmos.dht.register.replica.ReplicaContext;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.storage.ConfirmedSlots;

/**
 * Finds the slots in which another member durably holds the same rows as this replica. One digest thus stands for a
 * read of every key of its slot (protocol.md R33, R34). Event loop only.
 */
record EqualSlots(ReplicaContext replica, PreferredMembers members) {

    private static final Call CALL = Call.within(Duration.ofSeconds(2));

    /** Compares the slots whose older records the member has not confirmed yet. */
    void confirm(Member member, List<SlotEpoch> among) {
        compare(member, among.stream().filter(where -> replica.rows().confirmedSlots().awaits(where, member)).toList(),
                _ -> {});
    }

    /** Reports the equal slots, and counts them toward their confirmation. */
    void compare(Member member, List<SlotEpoch> among, Consumer<List<SlotEpoch>> found) {
        List<SlotDigest> digests = among.stream().filter(this::isServed)
                .map(where -> new SlotDigest(where, replica.rows().digest(where.slot()))).toList();
        if (digests.isEmpty()) {
            found.accept(List.of());
            return;
        }
        members.ask(member, new CompareSlots(digests, true), CALL, result -> {
            Set<Slot> reported = result instanceof CallResult.Responded(Response.DifferingSlots(_, var slots), _)
                    ? new HashSet<>(slots)
                    : Set.of();
            List<SlotEpoch> equal = digests.stream().map(SlotDigest::where)
                    .filter(where -> reported.contains(where.slot()) && isServed(where)).toList();
            equal.forEach(where -> noteEqual(where, member));
            found.accept(equal);
        });
    }

    private void noteEqual(SlotEpoch where, Member member) {
        ConfirmedSlots confirmed = replica.rows().confirmedSlots();
        if (confirmed.awaits(where, member)) {
            Configuration current = replica.table().configuration(where.slot()).orElseThrow();
            confirmed.wasEqual(where.slot(), current, replica.self());
            confirmed.wasEqual(where.slot(), current, member);
        }
    }

    private boolean isServed(SlotEpoch where) {
        return replica.table().refusal(where).isEmpty();
    }
}
