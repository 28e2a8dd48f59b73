package io.kadmos.http.tomcat;

import static io.kadmos.http.tomcat.RequestGate.MAX_RUNNING;
import static io.kadmos.http.tomcat.RequestGate.MAX_TURN;
import static io.kadmos.http.tomcat.RequestGate.MAX_WAIT;
import static io.kadmos.http.tomcat.RequestGate.MIN_TURN;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** A request counts as started when it is handed to a thread, and as complete when the test runs it. */
class RequestGateTest {

    private final Queue<Runnable> started = new ArrayDeque<>();
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private long nowNanos;
    private final RequestGate gate = new RequestGate(started::add, timers::add, () -> nowNanos);

    @Test
    void startsWaitingRequestsInOrderAsOthersComplete() {
        List<Integer> completed = new ArrayList<>();
        for (int i = 0; i < 3 * MAX_RUNNING; i++) {
            int number = i;
            gate.execute(() -> completed.add(number));
        }
        while (!started.isEmpty()) {
            assertThat(started).hasSizeLessThanOrEqualTo(MAX_RUNNING);
            started.remove().run();
        }
        assertThat(completed).hasSize(3 * MAX_RUNNING).isSorted();
    }

    @Test
    void stuckRequestsDelayOthersForOneShortTurn() {
        submit(MAX_RUNNING + 1);
        pass(MIN_TURN.minusNanos(1));
        assertThat(started).hasSize(MAX_RUNNING);
        pass(Duration.ofNanos(1));
        assertThat(started).hasSize(MAX_RUNNING + 1);
    }

    @Test
    void admitsNoMoreBecauseAllRequestsAreSlow() {
        complete(200, MAX_TURN.dividedBy(2));
        submit(2 * MAX_RUNNING);
        pass(MAX_TURN.dividedBy(2));
        assertThat(started).hasSize(MAX_RUNNING);
    }

    @Test
    void keepsTurnsShortWhileHalfOfTheRequestsAreFast() {
        for (int i = 0; i < 200; i++) {
            complete(1, Duration.ofSeconds(2));
            complete(1, Duration.ofMillis(1));
        }
        submit(MAX_RUNNING + 1);
        pass(MIN_TURN);
        assertThat(started).hasSize(MAX_RUNNING + 1);
    }

    @Test
    void aLongPollMakesRoomAtOnce() {
        List<Integer> startedWhileWaiting = new ArrayList<>();
        gate.execute(() -> {
            RequestGate.stepAside();
            startedWhileWaiting.add(started.size());
        });
        submit(MAX_RUNNING + 1);
        started.remove().run();
        assertThat(startedWhileWaiting).containsExactly(MAX_RUNNING);
        assertThat(started).hasSize(MAX_RUNNING);
    }

    @Test
    void noRequestWaitsLongerThanTheLimit() {
        submit(100 * MAX_RUNNING);
        pass(MAX_WAIT);
        assertThat(started).hasSize(100 * MAX_RUNNING);
    }

    private void submit(int count) {
        for (int i = 0; i < count; i++) {
            gate.execute(() -> {});
        }
    }

    private void complete(int count, Duration each) {
        for (int i = 0; i < count; i++) {
            submit(1);
            pass(each);
            started.remove().run();
        }
    }

    private void pass(Duration time) {
        nowNanos += time.toNanos();
        for (int due = timers.size(); due > 0; due--) {
            timers.remove().run();
        }
    }
}
