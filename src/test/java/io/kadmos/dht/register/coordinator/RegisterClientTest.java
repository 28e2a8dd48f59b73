package io.kadmos.dht.register.coordinator;

import static io.kadmos.dht.register.coordinator.ScriptedGateway.CALL;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.EXPIRED;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.KEY;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.NOTHING;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.PERMITS;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.PROMISE;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.current;
import static io.kadmos.dht.register.coordinator.write.Samples.A;
import static io.kadmos.dht.register.coordinator.write.Samples.B;
import static io.kadmos.dht.register.coordinator.write.Samples.C;
import static io.kadmos.dht.register.coordinator.write.Samples.NEWER;
import static io.kadmos.dht.register.coordinator.write.Samples.TIME;
import static io.kadmos.dht.register.coordinator.write.Samples.held;
import static io.kadmos.dht.register.coordinator.write.Samples.put;
import static io.kadmos.dht.register.coordinator.write.Samples.record;
import static io.kadmos.dht.register.coordinator.write.Samples.version;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.Response.NotActive;
import io.kadmos.dht.message.Response.WrongEpoch;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.ListingDetail;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.NotApplied.Reason;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.coordinator.round.AsyncSemaphore;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;
import io.kadmos.dht.rpc.CallResult;

class RegisterClientTest {

    private static final ReplicaValue VALUE = held(record(2, "v"));

    private final ScriptedGateway gateway = ScriptedGateway.bootstrapped();
    private final List<Object> reported = new ArrayList<>();

    @Test
    void aGatewayThatKnowsNoClusterReportsItAtOnceHoweverOftenItIsAsked() {
        ScriptedGateway unformed = new ScriptedGateway(TIME);
        for (int i = 0; i < 200; i++) {
            unformed.registers.read(KEY, CALL, reported::add);
            unformed.registers.readLocal(KEY, CALL, reported::add);
            unformed.registers.list(new Slot(0), null, CALL, reported::add);
            unformed.ranges.list(new KeyRanges(List.of(KeyRange.of("", ""))), 1, ListingDetail.METADATA, CALL,
                    reported::add);
        }
        assertThat(reported).hasSize(4 * 200).containsOnly(new NotApplied(Reason.NO_CONFIGURATION));
    }

    @Test
    void rejectsReadsWhenTheQueueIsFull() {
        for (int i = 0; i < 2 * AsyncSemaphore.MAX_WAITING; i++) {
            gateway.registers.read(KEY, CALL, reported::add);
        }
        assertThat(reported).containsOnly(new NotApplied(Reason.OVERLOADED));
    }

    @Test
    void onlyAGatewayThatCanDetermineTheTimeDatesItsVersions() {
        assertThat(gateway.context.version().isDated()).isTrue();
        assertThat(new ScriptedGateway(TrustedTime.UNKNOWN).context.version().isDated()).isFalse();
    }

    @Test
    void aLocalReadReportsTheValueOfTheFirstMemberThatResponds() {
        gateway.registers.readLocal(KEY, CALL, reported::add);
        gateway.reply(new NotActive(), A);
        gateway.pass(CALL.timeout().dividedBy(2));
        gateway.reply(current(VALUE), C);
        assertThat(reported).containsExactly(VALUE.read());
    }

    @Test
    void aLocalReadReportsNoExpiredValue() {
        gateway.registers.readLocal(KEY, CALL, reported::add);
        gateway.reply(current(held(EXPIRED)), A);
        assertThat(reported).containsExactly(new Read(Optional.empty()));
    }

    @Test
    void aLocalReadFailsWhenAllMembersRefuse() {
        gateway.registers.readLocal(KEY, CALL, reported::add);
        gateway.reply(new NotActive(), A, B, C);
        assertThat(reported).containsExactly(new NotApplied(Reason.SLOT_INACTIVE));
    }

    @Test
    void aLocalReadThatGetsNoPermitEndsAsOverloaded() {
        gateway.takePermits(PERMITS);
        gateway.registers.readLocal(KEY, CALL, reported::add);
        gateway.pass(CALL.timeout());
        assertThat(reported).containsExactly(new NotApplied(Reason.OVERLOADED));
    }

    @Test
    void onlyAMemberThatRespondsWithALiveValueHasAVersion() {
        gateway.registers.versions(KEY, CALL, reported::add);
        gateway.reply(current(VALUE), A);
        gateway.reply(current(held(EXPIRED)), B);
        gateway.pass(CALL.timeout());
        assertThat(reported)
                .containsExactly(Map.of(A, Optional.of(version(2)), B, Optional.empty(), C, Optional.empty()));
    }

    @Test
    void aGatewayThatKnowsNoClusterReportsNoVersions() {
        new ScriptedGateway(TIME).registers.versions(KEY, CALL, reported::add);
        assertThat(reported).containsExactly(Map.of());
    }

    @Test
    void aLocalReadContinuesInTheEpochThatAMemberReports() {
        gateway.registers.readLocal(KEY, CALL, reported::add);
        gateway.reply(new WrongEpoch(NEWER), A);
        assertThat(gateway.context.table().configuration(gateway.context.table().slotOf(KEY)))
                .contains(NEWER.current());
        gateway.reply(NOTHING, A);
        assertThat(reported).containsExactly(new Read(Optional.empty()));
    }

    @Test
    void aWriteAsksAgainAMemberThatWasBusyWhileAnotherIsSuspected() {
        gateway.suspect(C);
        gateway.registers.write(KEY, put("v", Conditions.NONE), CALL, reported::add);
        gateway.reply(PROMISE, A);
        gateway.end(new CallResult.Refused("busy"), B);
        gateway.pass(CALL.timeout());
        assertThat(gateway.askedOf(B)).filteredOn(Request.Prepare.class::isInstance).hasSizeGreaterThan(1);
    }

    @Test
    void aWriteWaitsForASlowMemberRatherThanAskABusyOneAgain() {
        gateway.registers.write(KEY, put("v", Conditions.NONE), CALL, reported::add);
        gateway.reply(PROMISE, A);
        gateway.end(new CallResult.Refused("busy"), B);
        gateway.pass(CALL.timeout());
        assertThat(gateway.askedOf(B)).hasExactlyElementsOfTypes(Request.Prepare.class, Request.EndRound.class);
    }

    @Test
    void aWriteBeginsAnotherRoundIfItsAcceptIsRefusedDespiteASilentMember() {
        gateway.registers.write(KEY, put("v", Conditions.NONE), CALL, reported::add);
        gateway.reply(PROMISE, A, B);
        gateway.reply(new Response.Accepted(), A);
        gateway.reply(new Response.NotActive(), B);
        gateway.pass(CALL.timeout().dividedBy(2));
        assertThat(gateway.askedOf(B)).hasSize(3);
    }
}
