package io.kadmos.dht.register.coordinator.listing;

import static io.kadmos.dht.register.coordinator.ScriptedGateway.CALL;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.PAUSE;
import static io.kadmos.dht.register.coordinator.write.Samples.A;
import static io.kadmos.dht.register.coordinator.write.Samples.B;
import static io.kadmos.dht.register.coordinator.write.Samples.C;
import static io.kadmos.dht.register.coordinator.write.Samples.NEWER;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.message.Request.ListRows;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.Response.NotActive;
import io.kadmos.dht.message.Response.WrongEpoch;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.register.KeyPage;
import io.kadmos.dht.register.ListOutcome;
import io.kadmos.dht.register.coordinator.ScriptedGateway;

class ListRunTest {

    private static final Slot SLOT = new Slot(1);

    private final ScriptedGateway gateway = ScriptedGateway.bootstrapped();
    private final List<ListOutcome> reported = new ArrayList<>();

    @Test
    void aListingContinuesInTheEpochThatAMemberReports() {
        list();
        gateway.reply(new WrongEpoch(NEWER), A);
        assertThat(gateway.latest(A, ListRows.class).where().epoch()).isEqualTo(NEWER.epoch());
    }

    @Test
    void aSlotWhoseMembersRefuseIsLookedForAndListedAgain() {
        list();
        gateway.reply(new NotActive(), A, B);
        assertThat(gateway.sought).containsExactly(SLOT);
        gateway.pass(PAUSE);
        gateway.reply(new Response.Rows(List.of(), false), A, B);
        assertThat(reported).singleElement().isInstanceOf(KeyPage.class);
    }

    @Test
    void aListingAsksAgainAMemberThatRefusedWhileAnotherIsSilent() {
        gateway.registers.list(new Slot(0), null, CALL, reported::add);
        gateway.reply(new Response.Rows(List.of(), false), A);
        gateway.reply(new NotActive(), B);
        gateway.pass(CALL.timeout());
        assertThat(gateway.askedOf(B)).hasSizeGreaterThan(1);
    }

    @Test
    void aListingWaitsForSlowMembersUntilTheSlotHasMoved() {
        list();
        gateway.reply(new Response.Rows(List.of(), false), A);
        gateway.pass(ofSeconds(3));
        assertThat(gateway.askedOf(A)).hasSize(1);
        gateway.learn(NEWER);
        gateway.pass(ofSeconds(1));
        assertThat(gateway.latest(A, ListRows.class).where().epoch()).isEqualTo(NEWER.epoch());
    }

    @Test
    void aListingThatIsCompleteLooksForNothingMore() {
        list();
        gateway.pass(ScriptedGateway.OVERDUE);
        gateway.reply(new NotActive(), B);
        gateway.reply(new Response.Rows(List.of(), false), A, C);
        gateway.pass(CALL.timeout());
        assertThat(reported).hasSize(1);
        assertThat(gateway.sought).isEmpty();
    }

    private void list() {
        new ListRun(gateway.context, SLOT, null, gateway.deadline(), reported::add).start();
    }
}
