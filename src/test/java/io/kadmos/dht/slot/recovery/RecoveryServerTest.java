package io.kadmos.dht.slot.recovery;

import static io.kadmos.dht.register.ThreeReplicaFixture.SLOT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.message.Request.ForceRemoveDisks;
import io.kadmos.dht.message.Request.SurveySlots;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.SlotSurvey;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.register.ReplicaFixture;
import io.kadmos.dht.register.ThreeReplicaFixture;
import io.kadmos.dht.storage.PeerWriteWatermarks;

class RecoveryServerTest {

    private final ThreeReplicaFixture trio = new ThreeReplicaFixture();
    private final ReplicaFixture node = trio.first;
    private final PeerWriteWatermarks watermarks = new PeerWriteWatermarks(node.disk, trio);

    @BeforeEach
    void register() {
        new RecoveryServer(node.context.table(), watermarks).register(node);
    }

    @Test
    void forceRemovesEveryNamedDiskButItsOwn() {
        assertThat(node.ask(new ForceRemoveDisks(List.of(node.member, trio.second.member))))
                .containsExactly(new Response.DisksForceRemoved());
        assertThat(watermarks.isForceRemoved(trio.second.member)).isTrue();
        assertThat(watermarks.isForceRemoved(node.member)).isFalse();
    }

    @Test
    void reportsNothingFromADiskThatWasRolledBack() {
        node.context.table().trust().seen(trio.second.member, 1);
        assertThat(node.ask(new SurveySlots(SLOT))).singleElement().isInstanceOf(Response.Disagrees.class);
    }

    @Test
    void aSurveyEndsWithTheLastSlotThatCanExist() {
        node.context.table().adopt(new BootstrapRecord(List.of(node.member), 1, new SlotSpace(16)));
        Slot last = new Slot(SlotSpace.MAX_COUNT - 1);
        assertThat(node.ask(new SurveySlots(last))).singleElement().isInstanceOfSatisfying(Response.Surveyed.class,
                reply -> assertThat(reply.slots()).extracting(SlotSurvey::slot).containsExactly(last));
    }
}
