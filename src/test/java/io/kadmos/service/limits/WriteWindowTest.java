package io.kadmos.service.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.dht.register.WriteOutcome;

final class WriteWindowTest {

    private static final int MIB = 1 << 20;
    private static final Duration DEADLINE = Duration.ofSeconds(40);
    private static final WriteOutcome COMPLETED = new PreconditionFailed(Optional.empty());

    private final AtomicLong nanos = new AtomicLong();
    private final WriteWindow window = new WriteWindow(DEADLINE, nanos::get);

    @Test
    void writesThatDoNotFitWaitAndRunInOrderWhileSmallOnesPass() {
        CompletableFuture<WriteOutcome> first = occupy(window);
        List<Integer> order = new CopyOnWriteArrayList<>();
        List<CompletableFuture<WriteOutcome>> writes = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            int number = i;
            writes.add(start(window, () -> {
                order.add(number);
                return take(DEADLINE);
            }));
            await().atMost(Duration.ofMinutes(1)).until(() -> window.waiting() == number + 1);
        }
        assertThat(window.run(Admission.SMALL_BYTES, () -> COMPLETED)).isEqualTo(COMPLETED);
        assertThat(order).isEmpty();

        first.complete(take(DEADLINE));
        assertThat(writes).allSatisfy(write -> assertThat(write.join()).isEqualTo(COMPLETED));
        assertThat(order).containsExactly(0, 1, 2);
    }

    @Test
    void theWindowFollowsTheBytesThatCompleteInAQuarterOfTheDeadline() {
        for (int i = 0; i < 10; i++) {
            window.run(MIB, () -> take(DEADLINE.dividedBy(16)));
            assertThat(window.limit()).isEqualTo(Math.min(4L * MIB, WriteWindow.MIN_BYTES + (i + 1L) * MIB));
        }
        window.run(MIB, () -> take(DEADLINE.dividedBy(2)));
        assertThat(window.limit()).isEqualTo(MIB / 2);
        window.run(MIB, () -> take(DEADLINE.multipliedBy(10)));
        assertThat(window.limit()).isEqualTo(WriteWindow.MIN_BYTES);
    }

    @Test
    void aWriteIsRejectedWithoutRunningIfNoEarlierWriteCompletes() {
        WriteWindow stalled = new WriteWindow(Duration.ofMillis(10));
        CompletableFuture<WriteOutcome> first = occupy(stalled);
        assertThat(stalled.run(MIB, () -> COMPLETED)).isEqualTo(new NotApplied(NotApplied.Reason.OVERLOADED));
        assertThat(stalled.waiting()).isZero();
        first.complete(COMPLETED);
    }

    @Test
    void aWriteThatThrowsLeavesTheWindow() {
        assertThatThrownBy(() -> window.run(MIB, () -> {
            throw new IllegalStateException();
        })).isInstanceOf(IllegalStateException.class);
        assertThat(window.run(2 * MIB, () -> COMPLETED)).isEqualTo(COMPLETED);
    }

    private WriteOutcome take(Duration time) {
        nanos.addAndGet(time.toNanos());
        return COMPLETED;
    }

    /** Starts a write that fills the window until the returned future completes. */
    private static CompletableFuture<WriteOutcome> occupy(WriteWindow window) {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        CompletableFuture<WriteOutcome> end = new CompletableFuture<>();
        var _ = start(window, () -> {
            started.complete(true);
            return end.join();
        });
        started.join();
        return end;
    }

    private static CompletableFuture<WriteOutcome> start(WriteWindow window, Supplier<WriteOutcome> write) {
        return CompletableFuture.supplyAsync(() -> window.run(MIB, write), Thread.ofVirtual()::start);
    }
}
