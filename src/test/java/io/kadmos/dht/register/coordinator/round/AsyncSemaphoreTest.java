package io.kadmos.dht.register.coordinator.round;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.runtime.FakeLoop;

final class AsyncSemaphoreTest {

    private final FakeLoop loop = new FakeLoop();
    private final Deadline deadline = Deadline.of(Call.within(Duration.ofSeconds(2)), loop);
    private final AsyncSemaphore permits = new AsyncSemaphore(2);
    private final List<String> ran = new ArrayList<>();

    /** This happens with reads whose deadlines passed while the event loop was stalled. */
    @Test
    void operationsThatEndAtOnceRunOneAfterTheOtherAndNotWithinEachOther() {
        AsyncSemaphore one = new AsyncSemaphore(1);
        one.acquire(deadline, () -> {}, () -> {});
        for (String name : List.of("first", "second")) {
            one.acquire(deadline, () -> {
                one.release();
                ran.add(name);
            }, () -> {});
        }
        one.release();
        assertThat(ran).containsExactly("first", "second");
    }

    @Test
    void halfOfThePermitsAreToSpare() {
        assertThat(permits.tryAcquireSpare()).isTrue();
        assertThat(permits.tryAcquireSpare()).isFalse();
        permits.release();
        assertThat(permits.tryAcquireSpare()).isTrue();
    }

    @Test
    void admitsUpToThePermitCountAndQueuesTheRestInOrder() {
        enter("a");
        enter("b");
        enter("c");
        enter("d");
        assertThat(ran).containsExactly("a", "b");
        permits.release();
        assertThat(ran).containsExactly("a", "b", "c");
        permits.release();
        permits.release();
        permits.release();
        enter("e");
        enter("f");
        enter("g");
        assertThat(ran).containsExactly("a", "b", "c", "d", "e", "f");
        loop.fireTimers();
        assertThat(ran).as("whose turn came is not refused later").endsWith("f", "g refused");
    }

    @Test
    void aTimedOutWaiterIsRejectedWithoutAPermit() {
        enter("a");
        enter("b");
        enter("c");
        loop.fireTimers();
        assertThat(ran).containsExactly("a", "b", "c refused");
        permits.release();
        enter("d");
        assertThat(ran).containsExactly("a", "b", "c refused", "d");
    }

    @Test
    void rejectsWhenTheQueueIsFull() {
        for (int i = 0; i < 2 + AsyncSemaphore.MAX_WAITING; i++) {
            enter("x");
        }
        enter("last");
        assertThat(ran).containsExactly("x", "x", "last refused");
    }

    @Test
    void aQueueStalledByAnExceptionResumesWithTheNextArrival() {
        enter("a");
        enter("b");
        permits.acquire(deadline, () -> {
            permits.release();
            throw new IllegalStateException("a bug");
        }, () -> {});
        enter("c");
        assertThatIllegalStateException().isThrownBy(permits::release);
        enter("d");
        assertThat(ran).containsExactly("a", "b", "c");
    }

    @Test
    void admitsTheNewestOperationWhileTheOldestHasSpentHalfOfItsTime() {
        List.of("a", "b", "c", "d").forEach(this::enter);
        loop.run(Duration.ofSeconds(1));
        enter("e");
        permits.release();
        loop.run(Duration.ofMillis(1));
        permits.release();
        permits.release();

        assertThat(ran).containsExactly("a", "b", "c", "e", "d");
    }

    private void enter(String name) {
        permits.acquire(deadline, () -> ran.add(name), () -> ran.add(name + " refused"));
    }
}
