package io.kadmos.dht.register.coordinator.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.NotApplied.Reason;
import io.kadmos.dht.register.coordinator.ScriptedGateway;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.write.ProposalRun.Ending;

/** A write whose machine was paused, so that its monotonic deadline has not passed (protocol.md G7). */
final class AbandonedWriteTest {

    private final ScriptedGateway gateway = ScriptedGateway.bootstrapped();
    private final List<Ending> reported = new ArrayList<>();
    private boolean isAbandoned;

    @Test
    void startsNoRoundIfItWasAbandonedOnItsWayToTheEventLoop() {
        isAbandoned = true;
        start();
        assertThat(gateway.askedOf(Samples.A)).isEmpty();
        assertThat(reported).containsExactly(new Ending.NothingDone(Reason.TIMED_OUT));
    }

    @Test
    void startsNoFurtherRoundAfterAPreemption() {
        start();
        isAbandoned = true;
        gateway.reply(new Response.Preempted(Samples.ballot(1_000)), Samples.A, Samples.B);
        gateway.pass(Duration.ofMillis(100));
        assertThat(gateway.askedOf(Samples.A)).hasExactlyElementsOfTypes(Request.Prepare.class, Request.EndRound.class);
        assertThat(reported).containsExactly(new Ending.NothingDone(Reason.TIMED_OUT));
    }

    /** Batches and transactions derive their calls from a deadline. */
    private void start() {
        Call call = Call.within(Duration.ofSeconds(2)).until(() -> isAbandoned).inBulk();
        Call derived = Deadline.of(call, gateway.context.loop()).call(call.timeout());
        new ProposalRun(gateway.context, ScriptedGateway.KEY,
                new Write(Samples.put("old", Conditions.NONE), Samples.version(50), Optional.empty()),
                Deadline.of(derived, gateway.context.loop()), reported::add).start();
    }
}
