package io.kadmos.dht.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.channel.FakeNetwork;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;

/** The window of bulk calls (protocol.md W20). */
class BulkCallsTest {

    private static final Duration STEP = Duration.ofMillis(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Call BULK = Call.within(TIMEOUT).inBulk();

    private final FakeNetwork network = new FakeNetwork(1);
    private final Asker caller = new Asker(network, 1);
    private final Asker source = new Asker(network, 2);
    private final List<Consumer<Response>> awaited = new ArrayList<>();
    private final List<CallResult> results = new ArrayList<>();

    @BeforeEach
    void holdRequests() {
        source.rpc().on(Request.Ping.class, (_, _, reply) -> awaited.add(reply));
    }

    @Test
    void theWindowDoublesWhileResponsesArrivePromptly() {
        call(BULK, 40);

        assertThat(List.of(respond(), respond(), respond(), respond())).containsExactly(1, 2, 4, 8);
    }

    @Test
    void theWindowStaysSmallAndNoCallTimesOutWhileResponsesArriveSlowly() {
        call(BULK, 20);
        for (int i = 0; i < 20; i++) {
            network.run(Duration.ofSeconds(2));
            assertThat(awaited).hasSizeBetween(1, 2);
            awaited.removeFirst().accept(new Response.Pong(0));
        }
        network.run(STEP);

        assertThat(results).hasSize(20).hasOnlyElementsOfType(CallResult.Responded.class);
    }

    @Test
    void aSilentPeerFailsAllCallsAfterOneTimeoutAndThenGetsOneAtATime() {
        call(BULK, 40);
        respond();
        respond();
        results.clear();
        network.run(TIMEOUT);
        assertThat(results).hasSize(37).hasOnlyElementsOfType(CallResult.TimedOut.class);

        awaited.clear();
        call(BULK, 40);
        assertThat(awaited).hasSize(1);
    }

    @Test
    void aCallThatIsAbandonedWhileItWaitsIsNotSent() {
        call(BULK, 1);
        call(BULK.until(() -> true), 5);
        respond();

        assertThat(awaited).isEmpty();
        assertThat(results).hasSize(6);
    }

    @Test
    void progressDoesNotPostponeTheTimeoutOfACallThatIsAbandonedLater() {
        Duration deadline = network.uptime().plus(TIMEOUT);
        call(BULK.until(() -> network.uptime().compareTo(deadline) >= 0), 2);
        network.run(TIMEOUT.dividedBy(2));
        respond();
        network.run(TIMEOUT.dividedBy(2));

        assertThat(results).hasSize(2).last().isInstanceOf(CallResult.TimedOut.class);
    }

    @Test
    void otherCallsNeitherWaitForTheWindowNorAreRefused() {
        call(BULK, RpcClient.MAX_IN_FLIGHT_PER_PEER);
        call(Call.within(TIMEOUT), 100);

        assertThat(awaited).hasSize(101);
    }

    private void call(Call call, int count) {
        for (int i = 0; i < count; i++) {
            caller.rpc().call(source.contact(), new Request.Ping(i), call, results::add);
        }
        network.run(STEP);
    }

    /** Responds to all requests that have arrived, and returns their number. */
    private int respond() {
        int count = awaited.size();
        awaited.forEach(reply -> reply.accept(new Response.Pong(0)));
        awaited.clear();
        network.run(STEP);
        return count;
    }
}
