package io.kadmos.dht.register;

import static io.kadmos.dht.register.ThreeReplicaFixture.KEY;
import static io.kadmos.dht.register.coordinator.write.Samples.body;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.slot.transfer.LoneReplica;

/**
 * Three replicas, their gateways and one key. A script decides the fate of every request, so nothing depends on timing.
 * The seed only decides which replica has which role.
 */
final class ScriptedReplicas {

    /** Far longer than a few rounds take. */
    private static final Duration STEP = Duration.ofMillis(500);
    private static final Duration LONG = Duration.ofSeconds(20);
    private static final int MORE_ROWS_THAN_FIT = 5_000;

    final ThreeReplicaFixture trio = new ThreeReplicaFixture();
    final ReplicaFixture a;
    final ReplicaFixture b;
    final ReplicaFixture c;
    private final List<Delayed> delayed = new ArrayList<>();
    private long writes;

    /** A request that has not arrived, and the index of its call among the lost ones. */
    private record Delayed(ReplicaFixture to, Request request, int call) {}

    ScriptedReplicas(long seed) {
        a = trio.members.get(Math.floorMod(seed, 3));
        b = trio.members.get(Math.floorMod(seed + 1, 3));
        c = trio.members.get(Math.floorMod(seed + 2, 3));
    }

    /** From now on, exactly the matching requests are delayed until the script delivers them. */
    void delay(BiPredicate<ReplicaFixture, Request> isDelayed) {
        trio.isLost = (to, request) -> isDelayed.test(to, request)
                && delayed.add(new Delayed(to, request, trio.lostCalls.size()));
    }

    void isolate(ReplicaFixture member) {
        delay((to, _) -> to == member);
    }

    void heal() {
        delay((_, _) -> false);
    }

    /** Delivers the delayed ACCEPTs of a value to a member, and returns whether there were any. */
    boolean deliverAccepts(String value, ReplicaFixture member) {
        List<Delayed> due = delayed.stream().filter(each -> each.to == member
                && each.request instanceof Request.Accept accept && accept.record().body().equals(body(value)))
                .toList();
        delayed.removeAll(due);
        due.forEach(each -> member.handle(each.request, LoneReplica.OTHER_CONTACT,
                response -> trio.lostCalls.get(each.call).accept(new CallResult.Responded(response, Duration.ZERO))));
        trio.pass(Duration.ZERO);
        return !due.isEmpty();
    }

    /** Lets every operation reach its deadline. The delayed requests are lost, and their calls time out. */
    void passDeadlines() {
        trio.pass(LONG);
        List<Delayed> lost = List.copyOf(delayed);
        delayed.clear();
        lost.forEach(each -> trio.lostCalls.get(each.call).accept(new CallResult.TimedOut()));
        trio.pass(STEP);
    }

    /** Starts a put, and lets it run as far as the delayed requests allow. */
    CompletableFuture<WriteOutcome> put(ReplicaFixture gateway, String value, Conditions conditions) {
        CompletableFuture<WriteOutcome> outcome = new CompletableFuture<>();
        gateway.gateway().write(KEY,
                new Mutation(OpId.once(++writes), conditions, new Mutation.Effect.Put(body(value), null)),
                Call.within(LONG), outcome::complete);
        trio.pass(STEP);
        return outcome;
    }

    /** Puts a value, and returns the condition that it is unchanged; empty if the put is not acknowledged. */
    Optional<Conditions> store(ReplicaFixture gateway, String value) {
        return put(gateway, value, Conditions.NONE).getNow(null) instanceof Written written
                ? Optional.of(Conditions.NONE.andUnchanged(Optional.of(written.applied().version())))
                : Optional.empty();
    }

    /** Reads the key while a member is isolated and suspected; empty if the read fails. */
    Optional<Read> readWithout(ReplicaFixture isolated, ReplicaFixture gateway) {
        isolate(isolated);
        List<ReadOutcome> outcomes = new ArrayList<>();
        gateway.gateway(isolated).read(KEY, Call.within(LONG), outcomes::add);
        trio.pass(STEP);
        return outcomes.stream().filter(Read.class::isInstance).map(Read.class::cast).findFirst();
    }

    /** Fills a member's cache with other rows, and returns whether the row of the key has left it. */
    boolean evict(ReplicaFixture member) {
        for (int i = 0; i < MORE_ROWS_THAN_FIT; i++) {
            Key other = Key.of("other-" + i);
            member.replica.rows().load(member.context.table().slotOf(other), other, _ -> {});
        }
        return !member.replica.rows().isCached(KEY);
    }

    static boolean isAcknowledged(CompletableFuture<WriteOutcome> write) {
        return write.getNow(null) instanceof Written;
    }
}
