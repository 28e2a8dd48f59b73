package io.kadmos.dht.register.replica;

import static io.kadmos.dht.register.ThreeReplicaFixture.FIRST_EPOCH;
import static io.kadmos.dht.register.ThreeReplicaFixture.KEY;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.KeyChanges;
import io.kadmos.dht.message.Request.Accept;
import io.kadmos.dht.message.Request.WatchKeys;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.ChangePoint;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.KeyEntry;
import io.kadmos.dht.record.KeyPrefixes;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.register.ReplicaFixture;
import io.kadmos.dht.register.ThreeReplicaFixture;
import io.kadmos.dht.slot.OpenSlots;

/** Tests when a replica responds to gateways that watch keys, and what it guarantees (protocol.md R22). */
class WatchKeysTest {

    private static final KeyPrefixes WATCHED = KeyPrefixes.covering(List.of(Bytes.wrap(KEY.utf8())));
    private static final Duration MOMENT = ofMillis(10);
    private static final int MAX_GATEWAYS = 1_024;

    private final ThreeReplicaFixture trio = new ThreeReplicaFixture();
    private final ReplicaFixture node = trio.first;
    private final OpenSlots served = node.context.table().open();
    private final WatchKeys firstRequest = new WatchKeys(ChangePoint.NONE, WATCHED, served.digest());
    private final WatchKeys nextRequest = new WatchKeys(reported(node.ask(firstRequest)).upTo(), WATCHED,
            served.digest());

    @Test
    void aRequestWaitsForAChangeOfAWatchedKeyAndIsAnsweredOnce() {
        List<Response> responses = node.ask(nextRequest);
        node.hold(Key.of("not followed"), trio.value(1));
        trio.pass(MOMENT);
        assertThat(responses).isEmpty();

        node.hold(KEY, trio.value(1));
        trio.pass(MOMENT);
        assertThat(reported(responses).rows()).extracting(KeyEntry::key).containsExactly(KEY);
        trio.pass(KeyChanges.HELD);
        assertThat(responses).hasSize(1);
    }

    @Test
    void aChangeBetweenTwoRequestsIsReportedSoon() {
        node.hold(KEY, trio.value(1));
        List<Response> responses = node.ask(nextRequest);
        trio.pass(MOMENT);
        assertThat(reported(responses).rows()).extracting(KeyEntry::key).containsExactly(KEY);
    }

    @Test
    void anotherRequestOfTheGatewayEndsTheOneThatWaits() {
        List<Response> responses = node.ask(nextRequest);
        node.ask(nextRequest);
        assertThat(responses).hasSize(1);
        trio.pass(KeyChanges.HELD);
        assertThat(responses).hasSize(1);
    }

    @Test
    void aRestartedGatewayLearnsWhereCompleteChangesBegin() {
        KeyChanges changes = reported(node.ask(firstRequest));
        assertThat(changes.continues()).isFalse();
        assertThat(HybridClock.time(changes.until())).isEqualTo(trio.wallTime());
    }

    @Test
    void namesServedSlotsOnlyWhenTheGatewaysDigestDiffers() {
        assertThat(reported(node.ask(firstRequest)).served()).isNull();
        WatchKeys mistaken = new WatchKeys(ChangePoint.NONE, WATCHED, served.digest() + 1);
        assertThat(reported(node.ask(mistaken)).served()).isEqualTo(served.epochs());
    }

    @Test
    void preemptsARecordOlderThanTheClosedTimestamp() {
        StoredRecord late = trio.value(1);
        trio.pass(ChangePoint.LATENESS.plus(MOMENT));
        long until = reported(node.ask(firstRequest)).until();
        assertThat(node.ask(new Accept(FIRST_EPOCH, KEY, late)))
                .containsExactly(new Response.Preempted(Ballot.ceiling(1, until)));
        assertThat(node.held(KEY)).isEmpty();
    }

    @Test
    void aGatewayTooManyIsRefusedUntilSilentOnesAreForgotten() {
        IntStream.range(0, MAX_GATEWAYS).forEach(gateway -> node.ask(firstRequest, gateway));
        assertThat(node.ask(firstRequest, MAX_GATEWAYS)).containsExactly(new Response.Busy());
        assertThat(node.ask(firstRequest)).singleElement().isInstanceOf(Response.KeysChanged.class);
        trio.pass(ofMinutes(2));
        assertThat(node.ask(firstRequest, MAX_GATEWAYS)).singleElement().isInstanceOf(Response.KeysChanged.class);
    }

    @Test
    void changesAreLoggedOnlyWhileAGatewayAsks() {
        trio.pass(ofSeconds(50));
        node.ask(nextRequest);
        trio.pass(ofSeconds(50));
        assertThat(node.replica.rows().changes().isOpen()).isTrue();
        trio.pass(ofMinutes(1));
        assertThat(node.replica.rows().changes().isOpen()).isFalse();
    }

    private static KeyChanges reported(List<Response> responses) {
        assertThat(responses).hasSize(1);
        return ((Response.KeysChanged) responses.getFirst()).changes();
    }
}
