package io.kadmos.dht.slot.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.message.Request.PreCopy;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.SlotSpace;

class PreCopiesTest {

    private static final BootstrapRecord WITHOUT_IT = new BootstrapRecord(List.of(LoneReplica.OTHER), 1,
            SlotSpace.DEFAULT);
    private static final List<Slot> SLOTS = IntStream.range(0, 5).mapToObj(Slot::new).toList();

    /** The other node's first responses. After these, it lists no rows. */
    private final Queue<Response> refusals = new ArrayDeque<>();
    private final LoneReplica replica = new LoneReplica(
            request -> Objects.requireNonNullElse(refusals.poll(), new Response.Rows(List.of(), false)));
    private final PreCopies preCopies = new PreCopies(replica.context, new TransferProgress(), _ -> false);

    @Test
    void aJoinerReportsItsPreCopyAsCompleteUntilItDrains() {
        replica.context.table().adopt(WITHOUT_IT);
        assertThat(copied(1, LoneReplica.OTHER)).isEmpty();
        replica.pass();
        assertThat(copied(1, LoneReplica.OTHER)).isEqualTo(SLOTS);
        preCopies.drain();
        assertThat(copied(1, LoneReplica.OTHER)).isEmpty();
    }

    @Test
    void aMemberThatRefusesIsAskedAgainWhenTheProposerAsksAgain() {
        replica.context.table().adopt(WITHOUT_IT);
        refusals.addAll(List.of(new Response.NotActive(), new Response.NotActive())); // the scan and the listing
        copied(1, LoneReplica.OTHER);
        replica.pass();
        assertThat(copied(1, LoneReplica.OTHER)).isEqualTo(SLOTS.subList(1, SLOTS.size()));
        replica.pass();
        assertThat(copied(1, LoneReplica.OTHER)).isEqualTo(SLOTS);
    }

    @Test
    void aPreviousMemberNeedsNoPreCopy() {
        replica.context.table().adopt(LoneReplica.BOOTSTRAP_RECORD);
        ConfigurationTransition second = new ConfigurationTransition(
                new Configuration(1, List.of(LoneReplica.SELF, LoneReplica.OTHER)),
                new Configuration(2, List.of(LoneReplica.OTHER)));
        replica.context.table().learn(SLOTS.getFirst(), second);
        assertThat(copied(2, LoneReplica.OTHER)).contains(SLOTS.getFirst());
    }

    /** The joining replica must not leave before it knows the decision. */
    @Test
    void aPreCopiedJoinerExpectsASlotUntilTheDecision() {
        replica.context.table().adopt(WITHOUT_IT);
        copied(1, LoneReplica.OTHER);
        assertThat(preCopies.expected()).isZero();
        replica.pass();
        assertThat(preCopies.expected()).isEqualTo(SLOTS.size());
        replica.context.table().learn(SLOTS.getFirst(), new ConfigurationTransition(
                new Configuration(1, List.of(LoneReplica.OTHER)), new Configuration(2, List.of(LoneReplica.OTHER))));
        assertThat(preCopies.expected()).isEqualTo(SLOTS.size() - 1);
    }

    /** The proposer would keep a lost disk in the slot's configuration instead of this disk. */
    @Test
    void aMemberDoesNotPreCopyItsOwnSlot() {
        replica.context.table().adopt(LoneReplica.BOOTSTRAP_RECORD);
        assertThat(copied(1, LoneReplica.SELF, LoneReplica.OTHER)).isEmpty();
    }

    /** The slots for which the node reports a completed pre-copy. */
    private List<Slot> copied(int epoch, Member... members) {
        List<Response> responses = new ArrayList<>();
        PreCopy request = new PreCopy(SLOTS.stream().map(slot -> new SlotEpoch(slot, epoch)).toList(),
                List.of(members));
        replica.ask(preCopies::register, request, responses::add);
        return ((Response.PreCopied) responses.getFirst()).slots();
    }
}
