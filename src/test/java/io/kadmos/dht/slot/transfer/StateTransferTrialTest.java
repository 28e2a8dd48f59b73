package io.kadmos.dht.slot.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Request.ListStateTransfer;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.Response.StateTransferPage;
import io.kadmos.dht.message.RowDigest;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.ClosedTimestamp;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.SlotTransition;
import io.kadmos.dht.slot.PlayedCluster;

/** Tests three sealed members that hand over the same two pages, of which the first is intact. */
class StateTransferTrialTest {

    private static final List<Key> KEYS = Stream.of("a", "b").map(Key::of).sorted(Key.BY_ID).toList();
    private static final StateTransferPage FIRST = new StateTransferPage(false,
            List.of(new RowDigest(KEYS.getFirst(), new Ballot(1, 1, 1))), List.of(), true, ClosedTimestamp.NONE);
    private static final StateTransferPage CORRUPT = new StateTransferPage(false, List.of(), List.of(KEYS.getLast()),
            false,
            ClosedTimestamp.NONE);

    private final PlayedCluster cluster = new PlayedCluster();

    @Test
    void intactPagesBlockNothing() {
        assertThat(isBlocked(cluster.successors,
                new StateTransferPage(false, List.of(), List.of(), false, ClosedTimestamp.NONE)))
                .isFalse();
    }

    @Test
    void corruptionOnALaterPageBlocksOnlyWhereAMemberIsNew() {
        assertThat(isBlocked(cluster.successors, CORRUPT)).isTrue();
        assertThat(isBlocked(cluster.present, CORRUPT)).isFalse();
    }

    @Test
    void nothingIsProvenWhileAHolderRefusesOrIsSilent() {
        assertThat(isBlocked(cluster.successors, new Response.Busy())).isFalse();
        cluster.silence(cluster.third);
        assertThat(isBlocked(cluster.successors, CORRUPT)).isFalse();
    }

    private boolean isBlocked(List<Member> next, Response second) {
        cluster.reply(ListStateTransfer.class,
                asked -> Objects.equals(asked.after(), KEYS.getFirst()) ? second : FIRST);
        ConfigurationTransition transfer = new ConfigurationTransition(new Configuration(1, cluster.present),
                new Configuration(2, next));
        List<Boolean> reported = new ArrayList<>();
        new StateTransferTrial(new SlotTransition(PlayedCluster.SLOT, transfer), cluster.second, cluster.present)
                .run(cluster.context.calls(), reported::add);
        cluster.pass(Duration.ofSeconds(3));
        assertThat(reported).hasSize(1);
        return reported.getFirst();
    }
}
