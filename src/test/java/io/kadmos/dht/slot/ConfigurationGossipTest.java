package io.kadmos.dht.slot;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Request.CompareConfigurations;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.record.SlotTransition;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.slot.transfer.LoneReplica;

class ConfigurationGossipTest {

    private static final ConfigurationTransition MOVED = new ConfigurationTransition(
            new Configuration(1, List.of(LoneReplica.SELF)),
            new Configuration(2, List.of(LoneReplica.OTHER)));

    private final LoneReplica asker = new LoneReplica(_ -> new Response.Busy());
    private final LoneReplica other = new LoneReplica(_ -> new Response.Busy());
    private final List<Response.Transitions> responses = new ArrayList<>();
    private final AtomicInteger compared = new AtomicInteger();
    private final ConfigurationGossip gossip = new ConfigurationGossip(asker.context,
            () -> List.of(LoneReplica.OTHER_CONTACT), (_, request, _, done) -> askOther(request, done));

    @BeforeEach
    void form() {
        form(new SlotSpace(10));
    }

    private void form(SlotSpace space) {
        BootstrapRecord bootstrapRecord = new BootstrapRecord(List.of(LoneReplica.SELF), 1, space);
        asker.context.table().adopt(bootstrapRecord);
        other.context.table().adopt(bootstrapRecord);
    }

    @Test
    void aNodeKeepsAskingForWhatHasChanged() {
        gossip.start();
        asker.pass();
        move(other, 100, 101);
        asker.pass();
        assertThat(asker.context.table().configuration(new Slot(100))).contains(MOVED.current());
    }

    @Test
    void theResponseHasOnlyTheMovedSlotsOfGroupsThatDiffer() {
        move(asker, 32, 48);
        move(other, 31, 48);
        compare();
        assertThat(responses)
                .containsExactly(new Response.Transitions(List.of(new SlotTransition(new Slot(31), MOVED)), false));
    }

    @ParameterizedTest
    @CsvSource({"256, 1", "257, 2", "1024, 4"})
    void oneComparisonTakesAllNewsInAsFewBatchesAsHoldThem(int moved, int batches) {
        move(other, 0, moved);
        compare();
        assertThat(asker.context.table().configurations()).isEqualTo(other.context.table().configurations());
        assertThat(responses).hasSize(batches);
        assertThat(compared).hasValue(1);
    }

    @Test
    void aComparisonWithANodeThatIsFarBehindEnds() {
        move(other, 0, 1024);
        ConfigurationTransition later = new ConfigurationTransition(MOVED.current(),
                new Configuration(3, List.of(LoneReplica.OTHER)));
        IntStream.range(0, 1024).forEach(index -> asker.context.table().learn(new Slot(index), later));
        compare();
        assertThat(compared).hasValue(1);
    }

    /** Nodes of different releases compare these digests. */
    @Test
    void theDigestOfAGroupOfOneSlotIsItsEpoch() {
        form(new SlotSpace(1));
        move(other, 0, 1);
        askOther(new CompareConfigurations(List.of(2L, 1L)), _ -> {});
        assertThat(responses).containsExactly(new Response.Transitions(List.of(), false));
    }

    @Test
    void aComparisonDoesNotEndEarlyBecauseAnotherBroughtTheSameBatch() {
        move(other, 0, 257);
        List<Integer> known = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            gossip.ask(LoneReplica.OTHER_CONTACT, () -> known.add(asker.context.table().foreign().size()));
        }
        asker.pass();
        assertThat(known).containsOnly(257);
    }

    private void compare() {
        gossip.ask(LoneReplica.OTHER_CONTACT, compared::incrementAndGet);
        asker.pass();
    }

    private void askOther(Request request, Consumer<CallResult> done) {
        other.ask(new ConfigurationGossip(other.context, List::of, (_, _, _, _) -> {})::register, request, reply -> {
            responses.add((Response.Transitions) reply);
            asker.context.loop().schedule(ofMillis(1), () -> done.accept(new CallResult.Responded(reply, ofMillis(1))));
        });
    }

    private static void move(LoneReplica node, int from, int to) {
        IntStream.range(from, to).forEach(index -> node.context.table().learn(new Slot(index), MOVED));
    }
}
