package io.kadmos.dht.slot.departure;

import static io.kadmos.dht.slot.PlayedCluster.SLOT;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.dht.message.Request.ListRows;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.slot.PlayedCluster;

class ReadBackTest {

    private final PlayedCluster cluster = new PlayedCluster();
    private final HandedRows rows = new HandedRows(cluster);

    @ParameterizedTest
    @CsvSource({"3, 2, 2, 1", "200, 150, 150, 50", "100, 400, 100, 0", "200, 600, 200, 0"})
    void everyValueIsConfirmedOrMissingHoweverThePagesFall(int own, int theirs, int confirmed, int missing) {
        rows.storeValues(SLOT, own);
        rows.successorsHave(theirs);
        assertThat(readBack()).containsExactly(new ReadBack.Outcome.Counted(confirmed, missing));
    }

    @Test
    void aMemberWithTheSameRowsListsEachPageOnce() {
        rows.storeValues(SLOT, 200);
        rows.successorsHave(200);
        readBack();
        assertThat(cluster.asked(cluster.second, ListRows.class)).hasSize(2);
    }

    @Test
    void aTombstoneIsNotLookedFor() {
        rows.storeTombstone(SLOT);
        cluster.refuse(ListRows.class);
        assertThat(readBack()).containsExactly(new ReadBack.Outcome.Counted(0, 0));
    }

    @Test
    void aQuorumOfTheMembersMustRespond() {
        rows.storeValues(SLOT, 1);
        rows.successorsHave(1);
        cluster.silence(cluster.second);
        assertThat(readBack()).containsExactly(new ReadBack.Outcome.Counted(1, 0));
        cluster.silence(cluster.third);
        assertThat(readBack()).containsExactly(new ReadBack.Outcome.Unanswered());
    }

    @Test
    void nothingIsCountedWhileTheOwnRowsCannotBeRead() {
        cluster.disk.unreadable(true);
        assertThat(readBack()).containsExactly(new ReadBack.Outcome.Unanswered());
    }

    @Test
    void anEmptyPageThatPromisesMoreEndsTheListing() {
        rows.storeValues(SLOT, 1);
        cluster.reply(ListRows.class, _ -> new Response.Rows(List.of(), true));
        assertThat(readBack()).hasSize(1);
    }

    private List<ReadBack.Outcome> readBack() {
        List<ReadBack.Outcome> outcomes = new ArrayList<>();
        new ReadBack(cluster.context, SLOT, new Configuration(2, cluster.successors), outcomes::add).start();
        cluster.pass(ofSeconds(3));
        return outcomes;
    }
}
