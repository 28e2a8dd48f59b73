package io.kadmos.dht.register.coordinator.write;

import static io.kadmos.dht.register.coordinator.write.Samples.version;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.NotApplied.Reason;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.write.ProposalRun.Ending;
import io.kadmos.dht.register.coordinator.write.ProposalRun.Seen;
import io.kadmos.dht.register.coordinator.write.RegisterOperation.Result;
import io.kadmos.simulation.runtime.Scheduler;
import io.kadmos.simulation.runtime.SimulatedClock;
import io.kadmos.simulation.runtime.SimulatedLoop;

/** Tests a write that has sent an ACCEPT, has met a lock, and must wait for its key again (protocol.md R13). */
class KeyQueuesTest {

    private static final Key KEY = Key.of("key");
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Scheduler scheduler = new Scheduler(new SplittableRandom(1));
    private final SimulatedLoop loop = new SimulatedLoop(scheduler, new SimulatedClock(scheduler, 1, Duration.ZERO),
            bug -> {
                throw new AssertionError(bug);
            });
    private final KeyQueues queues = new KeyQueues();
    private final Write sent = SentCases.sentWrite(1).orElseThrow();
    private final List<RegisterOperation> started = new ArrayList<>();
    private final List<Ending> endings = new ArrayList<>();

    @BeforeEach
    void occupyTheKey() {
        enter(new IdentityOperation());
    }

    @Test
    void runsTheWriteAlthoughItsConditionFailsForALaterVersion() {
        enter(sent);
        scheduler.runUntil(scheduler.nowNanos() + TIMEOUT.toNanos() / 2);
        queues.leave(KEY, new Ending.Succeeded(new Result.Failed(Optional.of(version(3))), 2, 3,
                new Seen(Optional.of(version(3)), loop.uptime())));
        assertThat(endings).isEmpty();
        assertThat(started).endsWith(sent);
    }

    @Test
    void reportsAnUnknownOutcomeOnlyForThatWriteAtTheDeadline() {
        enter(sent);
        enter(new IdentityOperation());
        scheduler.runUntil(scheduler.nowNanos() + 2 * TIMEOUT.toNanos());
        assertThat(endings).containsExactlyInAnyOrder(new Ending.Uncertain(),
                new Ending.NothingDone(Reason.TIMED_OUT));
    }

    @Test
    void reportsAnUnknownOutcomeOnlyForThatWriteWhenTheQueueIsFull() {
        for (int i = 0; i <= KeyQueues.MAX_WAITING; i++) {
            enter(new IdentityOperation());
        }
        enter(sent);
        assertThat(endings).containsExactly(new Ending.NothingDone(Reason.OVERLOADED), new Ending.Uncertain());
    }

    private void enter(RegisterOperation operation) {
        queues.enter(KEY, Deadline.of(Call.within(TIMEOUT), loop),
                new KeyQueues.Turn(operation, () -> started.add(operation), endings::add));
    }
}
