package io.kadmos.dht.slot.departure;

import static io.kadmos.dht.slot.PlayedCluster.OUTSIDER;
import static io.kadmos.dht.slot.PlayedCluster.SLOT;
import static io.kadmos.dht.slot.PlayedCluster.TICK;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.dht.membership.IdleMembership;
import io.kadmos.dht.membership.Membership;
import io.kadmos.dht.message.Request.AskRelease;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.slot.PlayedCluster;
import io.kadmos.dht.slot.transfer.PreCopies;
import io.kadmos.dht.slot.transfer.TransferProgress;
import io.kadmos.dht.status.DrainStatus;

class DrainTest {

    private static final Duration BEYOND_TIMEOUT = TICK.multipliedBy(13);

    private final PlayedCluster cluster = new PlayedCluster();
    private final HandedRows rows = new HandedRows(cluster);
    private final PreCopies preCopies = new PreCopies(cluster.context, new TransferProgress(), _ -> false);
    private final Retirement retirement = new Retirement(cluster.context, cluster.metadata, preCopies, _ -> {});
    private final DrainRelease releases = new DrainRelease(cluster.context, Stream::empty);
    private final AtomicInteger begun = new AtomicInteger();
    private final Drain drain = drainOf(cluster.membership);

    @Test
    void beginsOnce() {
        drain.begin();
        drain.begin();
        assertThat(begun).hasValue(1);
    }

    @Test
    void reportsHowManyValuesWereReadBackAndHowManyStay() {
        cluster.place(1, cluster.present);
        rows.storeValues(SLOT, 5);
        rows.successorsHave(3);
        retirement.start();
        drain.begin();
        cluster.move(SLOT, cluster.successors);
        cluster.pass(TICK);
        assertThat(drain.status().state()).isEqualTo(DrainStatus.State.DRAINED);
        assertThat(drain.status().readBack()).isEqualTo(new DrainStatus.ReadBack(3, 2));
        assertThat(drain.status().detail()).contains("3 values were read back, 2 were not found on the new replicas");
    }

    @Test
    void doesNotEndWhileTheSuccessorsHaveNotTakenOver() {
        cluster.place(1, cluster.present);
        cluster.successors.forEach(cluster::silence);
        retirement.start();
        drain.begin();
        cluster.move(SLOT, cluster.successors);
        cluster.pass(TICK.multipliedBy(3));
        assertThat(drain.status().state()).isEqualTo(DrainStatus.State.DRAINING);
    }

    @Test
    void waitsForItsReleaseAndNamesTheAwaitedMembers() {
        cluster.reply(AskRelease.class, _ -> new Response.Disagrees("not yet"));
        drain.begin();
        cluster.pass(BEYOND_TIMEOUT);
        assertThat(drain.status().state()).isEqualTo(DrainStatus.State.FAILED);
        assertThat(drain.status().detail()).startsWith("0 of 0 slots are handed over; waiting for second to confirm");
        assertThat(drain.status().awaited()).isOne();
        cluster.reply(AskRelease.class, _ -> new Response.Released());
        cluster.pass(TICK);
        assertThat(drain.status().state()).isEqualTo(DrainStatus.State.DRAINED);
    }

    @Test
    void namesAMemberThatItHasNeverMetByItsId() {
        cluster.place(2, List.of(cluster.self, OUTSIDER));
        drain.begin();
        cluster.pass(BEYOND_TIMEOUT);
        assertThat(drain.status().state()).isEqualTo(DrainStatus.State.FAILED);
        assertThat(drain.status().detail()).contains("2 slots wait for " + OUTSIDER.node().shortHex());
    }

    @ParameterizedTest
    @CsvSource({"20, '18, 19'", "21, '18, 19, …'"})
    void namesTwentyEndangeredSlotsAtMost(int slots, String end) {
        cluster.place(slots, List.of(cluster.self));
        drain.begin();
        assertThat(drain.status().detail()).endsWith(end);
    }

    @Test
    void neitherEndsNorFailsBeforeTheNodeKnowsItsCluster() {
        Drain early = drainOf(IdleMembership.membership());
        early.begin();
        cluster.pass(BEYOND_TIMEOUT);
        assertThat(early.status().state()).isEqualTo(DrainStatus.State.DRAINING);
    }

    private Drain drainOf(Membership membership) {
        return new Drain(cluster.context, membership, new Drain.Steps(preCopies, retirement, releases),
                begun::incrementAndGet);
    }
}
