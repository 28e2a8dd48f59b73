package io.kadmos.simulation.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.transaction.Review;
import io.kadmos.dht.register.transaction.Transaction;
import io.kadmos.dht.register.transaction.Transaction.Step;
import io.kadmos.dht.register.transaction.TransactionOutcome;
import io.kadmos.dht.register.transaction.TransactionOutcome.Aborted;
import io.kadmos.dht.register.transaction.TransactionOutcome.Committed;
import io.kadmos.simulation.script.Scenario;

/** Tests clients that never pause and whose transactions all need the same keys (protocol.md X9). */
@Tag("long")
class TransactionContentionTest {

    private static final int NODES = 3;
    private static final Duration SPAN = Duration.ofSeconds(4);
    /** Without contention, such a transaction takes about 30. */
    private static final int MAX_DATAGRAMS_PER_COMMIT = 200;

    private final Scenario nodes = new Scenario(1, NODES);
    private final List<TransactionOutcome> outcomes = new ArrayList<>();

    @Test
    void commitsEveryTransactionOfSixteenClients() {
        assertThat(datagramsPerCommit(16)).isLessThan(MAX_DATAGRAMS_PER_COMMIT);
        assertThat(outcomes).hasOnlyElementsOfType(Committed.class);
    }

    @Test
    void keepsCommittingWhenMoreClientsWaitThanTheDeadlineAllows() {
        assertThat(datagramsPerCommit(300)).isLessThan(MAX_DATAGRAMS_PER_COMMIT);
        assertThat(outcomes).filteredOn(outcome -> !(outcome instanceof Committed))
                .containsOnly(new Aborted(NotApplied.Reason.CONFLICT));
    }

    @Test
    void passesATransactionThatHasStalled() {
        var _ = transact(0, (_, _) -> {}, Duration.ofMinutes(1), "a", "b");
        assertThat(nodes.join(transact(0, Review.NONE, Scenario.TIMEOUT, "b", "c"))).isInstanceOf(Committed.class);
    }

    private long datagramsPerCommit(int clients) {
        nodes.pass(Duration.ofSeconds(10));
        long before = nodes.network().carried();
        for (int client = 0; client < clients; client++) {
            repeat(client % NODES);
        }
        nodes.pass(SPAN);
        long commits = outcomes.stream().filter(Committed.class::isInstance).count();
        return (nodes.network().carried() - before) / Math.max(1, commits);
    }

    private void repeat(int through) {
        var _ = transact(through, Review.NONE, Scenario.TIMEOUT, "a", "b").thenAccept(outcome -> {
            outcomes.add(outcome);
            repeat(through);
        });
    }

    private CompletableFuture<TransactionOutcome> transact(int through, Review review, Duration timeout,
            String... keys) {
        List<Step> puts = Stream.of(keys).<Step>map(key -> new Step.Put(Key.of(key), Scenario.body("new"), null, false))
                .toList();
        return nodes.machine(through).node().orElseThrow().transact(new Transaction(List.of(), puts, List.of(), null),
                review, Call.within(timeout));
    }
}
