package io.kadmos.dht.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.channel.FakeNetwork;
import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;

/** Tests retransmission and round-trip measurement while a node waits for a response (protocol.md W9). */
class RetransmissionTest {

    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Request.Ping PING = new Request.Ping(1);

    private final FakeNetwork stage = new FakeNetwork(42);
    private final Asker alice = new Asker(stage, 1);
    private final Asker bob = new Asker(stage, 2);

    @BeforeEach
    void respondToPings() {
        bob.rpc().on(Request.Ping.class, (_, _, reply) -> reply.accept(new Response.Pong(2)));
    }

    @Test
    void sendsAtDoublingIntervalsUntilItTimesOut() {
        stage.wire(bob.contact().endpoint()).cut(true);
        List<CallResult> results = alice.ask(bob, PING, TIMEOUT);
        assertThat(sentAfter(Duration.ofMillis(249))).isEqualTo(1);
        assertThat(sentAfter(Duration.ofMillis(1))).isEqualTo(2);
        assertThat(sentAfter(Duration.ofMillis(499))).isEqualTo(2);
        assertThat(sentAfter(Duration.ofMillis(1))).isEqualTo(3);
        assertThat(sentAfter(Duration.ofMillis(999))).isEqualTo(3);
        assertThat(sentAfter(Duration.ofMillis(1))).isEqualTo(4);
        assertThat(sentAfter(Duration.ofMillis(1_999))).isEqualTo(4);
        assertThat(sentAfter(Duration.ofMillis(1_250))).isEqualTo(5);
        assertThat(results).isEmpty();
        stage.run(Duration.ofMillis(1));
        assertThat(results).containsExactly(new CallResult.TimedOut());
        assertThat(alice.events(NodeEvent.Retransmitted.class)).hasSize(4);
    }

    @Test
    void sendsNothingAfterTheDeadline() {
        stage.wire(bob.contact().endpoint()).cut(true);
        List<CallResult> results = alice.ask(bob, PING, Duration.ofMillis(100));
        stage.run(SECOND);
        assertThat(results).containsExactly(new CallResult.TimedOut());
        assertThat(stage.sent()).hasSize(1);
    }

    @Test
    void learnsNoRoundTripFromACallItSentTwice() {
        stage.latency(Duration.ofMillis(200), Duration.ZERO);
        List<CallResult> results = alice.ask(bob, PING, TIMEOUT);
        stage.run(SECOND);
        assertThat(results).hasSize(1);
        assertThat(stage.sent()).hasSizeGreaterThan(2);
        assertThat(alice.rpc().expectedRoundTrip(bob.contact().id())).isEqualTo(Duration.ofMillis(250));
        // The timeout stays doubled, so the next request is sent only once and its round trip is measured.
        alice.ask(bob, PING, TIMEOUT);
        stage.run(SECOND);
        assertThat(alice.rpc().expectedRoundTrip(bob.contact().id())).isEqualTo(Duration.ofMillis(400));
    }

    @Test
    void aPeerIsOverdueFromTheSecondCopyUntilItResponds() {
        stage.wire(bob.contact().endpoint()).cut(true);
        alice.ask(bob, PING, TIMEOUT);
        stage.run(Duration.ofMillis(249));
        assertThat(alice.rpc().isOverdue(bob.contact().id())).isFalse();
        stage.run(TIMEOUT);
        assertThat(alice.rpc().isOverdue(bob.contact().id())).isTrue();
        stage.wire(bob.contact().endpoint()).cut(false);
        alice.ask(bob, PING, TIMEOUT);
        stage.run(SECOND);
        assertThat(alice.rpc().isOverdue(bob.contact().id())).isFalse();
    }

    private int sentAfter(Duration time) {
        stage.run(time);
        return stage.sent().size();
    }

    @Test
    void repeatsOnlyAShareOfManyOverdueRequestsEarlyAndTheOthersAfterTheLongestWait() {
        stage.wire(bob.contact().endpoint()).cut(true);
        List<List<CallResult>> results = Stream.generate(() -> alice.ask(bob, PING, TIMEOUT)).limit(200).toList();

        stage.run(Duration.ofMillis(250));
        assertThat(alice.events(NodeEvent.Retransmitted.class)).hasSize(RetransmissionBudget.RESERVE);

        stage.wire(bob.contact().endpoint()).cut(false);
        stage.run(Duration.ofSeconds(4));
        assertThat(results).allSatisfy(
                result -> assertThat(result).singleElement().isInstanceOf(CallResult.Responded.class));
    }
}
