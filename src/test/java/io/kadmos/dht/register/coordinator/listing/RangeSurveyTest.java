package io.kadmos.dht.register.coordinator.listing;

import static io.kadmos.dht.register.coordinator.ScriptedGateway.CALL;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.OVERDUE;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.PAUSE;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.listed;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.row;
import static io.kadmos.dht.register.coordinator.write.Samples.A;
import static io.kadmos.dht.register.coordinator.write.Samples.B;
import static io.kadmos.dht.register.coordinator.write.Samples.C;
import static io.kadmos.dht.register.coordinator.write.Samples.EPOCH;
import static io.kadmos.dht.register.coordinator.write.Samples.OUTSIDER;
import static io.kadmos.dht.register.coordinator.write.Samples.record;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.message.Request.ListKeys;
import io.kadmos.dht.message.Response.KeysListed;
import io.kadmos.dht.message.Response.NotActive;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.KeyEntry;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.register.ListingDetail;
import io.kadmos.dht.register.coordinator.ScriptedGateway;

class RangeSurveyTest {

    private static final Slot SLOT = new Slot(1);

    private final ScriptedGateway gateway = ScriptedGateway.bootstrapped();
    private final List<Optional<RangeResponses.Merged>> reported = new ArrayList<>();
    private final RangeContext context = new RangeContext(gateway.context, (_, _, _) -> {}, gateway.compared::add);

    @Test
    void asksOnlyAMajorityThatAgrees() {
        survey("");
        gateway.reply(listed(rows(100, 1)), A, B);

        assertThat(reported.getFirst().orElseThrow().candidates()).hasSize(100);
        assertThat(gateway.askedOf(C)).isEmpty();
        assertThat(gateway.latest(A, ListKeys.class).omitted()).containsExactly(C.node());
    }

    @Test
    void leavesAFewDifferencesToReads() {
        survey("");
        gateway.reply(listed(rows(100, 1)), A);
        gateway.reply(listed(rows(98, 1)), B);

        assertThat(reported.getFirst().orElseThrow().undecided()).isEqualTo(2);
        assertThat(gateway.askedOf(C)).isEmpty();
    }

    @Test
    void asksTheOmittedNodeIfTheMajorityDiffersInManyKeys() {
        survey("");
        gateway.reply(listed(rows(100, 1)), A);
        gateway.reply(listed(rows(100, 2)), B, C);

        assertThat(reported.getFirst().orElseThrow().undecided()).isZero();
        assertThat(gateway.latest(C, ListKeys.class).omitted()).containsExactlyInAnyOrder(A.node(), B.node());
    }

    @Test
    void awaitsTheOmittedNodeOnlyUntilItsResponseIsOverdue() {
        survey("");
        gateway.reply(listed(rows(100, 1)), A);
        gateway.reply(listed(rows(100, 2)), B);
        assertThat(reported).isEmpty();

        gateway.pass(OVERDUE);
        assertThat(reported.getFirst().orElseThrow().undecided()).isEqualTo(100);
    }

    @Test
    void replacesALateNodeAndOmitsItFromTheNextSurveys() {
        survey("");
        gateway.reply(listed(), A);
        gateway.pass(OVERDUE);
        gateway.reply(listed(), C);
        survey("");
        gateway.reply(listed(), A, C);

        assertThat(reported).hasSize(2).allMatch(Optional::isPresent);
        assertThat(gateway.askedOf(B)).hasSize(1);
    }

    @Test
    void asksALateNodeFirstAgainOnceItHasResponded() {
        survey("");
        gateway.reply(listed(), A);
        gateway.pass(OVERDUE);
        gateway.reply(listed(), C, B);
        survey("");

        assertThat(gateway.askedOf(B)).hasSize(2);
    }

    @Test
    void omitsASuspectedNode() {
        gateway.suspect(A);
        survey("");
        gateway.reply(listed(), B, C);

        assertThat(reported.getFirst()).isPresent();
    }

    @Test
    void aNodeThatRefusedIsAskedAgainThoughAnotherStaysSilent() {
        survey("");
        gateway.reply(listed(), A);
        gateway.reply(new NotActive(), B);
        gateway.pass(CALL.timeout().dividedBy(3));

        assertThat(gateway.askedOf(B)).hasSize(2);
    }

    @Test
    void onlyTheSlotsThatAreMissingAreLookedForAndAskedAboutAgain() {
        giveASlotToTheOutsider();
        survey("");
        gateway.reply(listed(), A, B);
        gateway.reply(new NotActive(), OUTSIDER);
        gateway.reply(listed(), C);
        gateway.pass(PAUSE);
        gateway.reply(listed(), OUTSIDER);
        assertThat(reported.getFirst()).isPresent();
        assertThat(gateway.sought).containsExactly(SLOT);
        assertThat(gateway.askedOf(A)).hasSize(1);
    }

    @Test
    void onlyANodeThatServesALaterEpochIsAskedForItsConfigurations() {
        survey("");
        gateway.reply(serving(EPOCH - 1), A);
        gateway.reply(serving(EPOCH), B);
        gateway.reply(serving(EPOCH + 1), C);
        assertThat(gateway.compared).containsExactly(C);
    }

    @Test
    void aNodeWithHalfOfTheSlotsIsAskedForAmplyHalfOfTheKeysButForAllFolders() {
        giveASlotToTheOutsider();
        survey("");
        assertThat(gateway.latest(A, ListKeys.class).limit()).isBetween(550, 650);
        survey("/");
        assertThat(gateway.latest(A, ListKeys.class).limit()).isEqualTo(1_001);
    }

    @Test
    void responsesOfALaterEpochCountAsSoonAsTheGatewayKnowsIt() {
        survey("");
        List<SlotEpoch> later = List.of(new SlotEpoch(new Slot(0), EPOCH + 1), new SlotEpoch(new Slot(1), EPOCH + 1));
        gateway.reply(new KeysListed(later, List.of(), null), A, B, C);
        gateway.learn(new ConfigurationTransition(null, new Configuration(EPOCH + 1, List.of(A, B, C))));
        gateway.pass(PAUSE);
        assertThat(reported.getFirst()).isPresent();
    }

    private void survey(String delimiter) {
        new RangeSurvey(context, KeyRange.of("", delimiter), 1_000, 0, ListingDetail.SMALL_VALUES,
                gateway.deadline()).start(reported::add);
    }

    private static KeyEntry[] rows(int count, int ballot) {
        return IntStream.range(100, 100 + count).mapToObj(i -> row("key-" + i, record(ballot, "value")))
                .toArray(KeyEntry[]::new);
    }

    private void giveASlotToTheOutsider() {
        gateway.context.table().learn(SLOT,
                new ConfigurationTransition(null, new Configuration(EPOCH + 1, List.of(OUTSIDER))));
    }

    private static KeysListed serving(int epoch) {
        return new KeysListed(List.of(new SlotEpoch(SLOT, epoch)), List.of(), null);
    }
}
