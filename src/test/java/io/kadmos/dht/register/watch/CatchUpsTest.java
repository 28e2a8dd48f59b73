package io.kadmos.dht.register.watch;

import static io.kadmos.dht.register.watch.WatchedCluster.one;
import static io.kadmos.dht.register.watch.WatchedCluster.under;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import io.kadmos.dht.message.Request.ListKeys;
import io.kadmos.dht.message.Request.Query;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Subscriber.End;
import io.kadmos.dht.register.WatchHandle;
import io.kadmos.dht.register.WatchedKeys;
import io.kadmos.simulation.clients.RecordingSubscriber;

/** Tests how a reconnecting subscriber receives the changes that it missed (protocol.md R22). */
class CatchUpsTest {

    private final WatchedCluster cluster = new WatchedCluster();
    private final RecordingSubscriber follower = new RecordingSubscriber();
    private final long since = cluster.now();
    private final Version missed = cluster.put("a");

    static List<WatchedKeys> keyAndRange() {
        return List.of(one("a"), under("a"));
    }

    @ParameterizedTest
    @MethodSource("keyAndRange")
    void whoComesAgainHearsWhatItMissedAndIsThenWhereTheOthersAre(WatchedKeys keys) {
        WatchHandle following = cluster.join(keys, since, follower);
        cluster.pass(ofSeconds(1));
        assertThat(follower.versions()).containsExactly(missed);
        assertThat(following.position()).isGreaterThan(missed.hlc());
    }

    @ParameterizedTest
    @MethodSource("keyAndRange")
    void whatIsToldLiveIsNotFollowedByAnOlderPage(WatchedKeys keys) {
        delayPages();
        cluster.join(keys, since, follower);
        cluster.hear();
        Version live = cluster.put("a");
        cluster.pass(ofSeconds(2));
        assertThat(follower.versions()).containsExactly(live);
    }

    @ParameterizedTest
    @MethodSource("keyAndRange")
    void aPageIsNewerThanWhatWasToldLiveBeforeItWasAskedFor(WatchedKeys keys) {
        refusePages();
        cluster.join(keys, since, follower);
        cluster.hear();
        Version live = cluster.put("a");
        Version last = cluster.putUntold("a");
        cluster.pass(ofSeconds(6));
        cluster.refuseNothing();
        cluster.pass(ofSeconds(3));
        assertThat(follower.versions()).containsExactly(live, last);
    }

    @ParameterizedTest
    @MethodSource("keyAndRange")
    void aPageThatIsTriedAgainWaitsUntilTheFollowerIsReady(WatchedKeys keys) {
        refusePages();
        cluster.join(keys, since, follower);
        cluster.hear();
        follower.takeChanges(false);
        cluster.pass(ofSeconds(6));
        cluster.refuseNothing();
        cluster.pass(ofSeconds(2));
        assertThat(follower.told()).isEmpty();
        follower.takeChanges(true);
        cluster.pass(ofSeconds(1));
        assertThat(follower.versions()).containsExactly(missed);
    }

    @ParameterizedTest
    @MethodSource("keyAndRange")
    void whoIsNotReadyForAChangeWhileItCatchesUpCatchesUpAgain(WatchedKeys keys) {
        delayPages();
        cluster.join(keys, since, follower);
        cluster.hear();
        follower.takeChanges(false);
        Version last = cluster.put("a");
        follower.takeChanges(true);
        cluster.pass(ofSeconds(3));
        assertThat(follower.versions()).endsWith(last);
    }

    @Test
    void eightCatchUpAtATime() {
        delayPages();
        IntStream.range(0, 9).forEach(_ -> cluster.join(under("a"), since, follower));
        cluster.pass(ofMillis(1_500));
        assertThat(follower.told()).hasSize(8);
        cluster.pass(ofSeconds(1));
        assertThat(follower.told()).hasSize(9);
    }

    @Test
    void thoseWhoLeaveGiveUpTheirTurnsAndTheirPlacesInTheQueue() {
        cluster.refuse(Query.class);
        List<WatchHandle> crowd = Stream.generate(() -> cluster.join(one("a"), since, new RecordingSubscriber()))
                .limit(16).toList();
        cluster.join(under("a"), since, follower);
        cluster.hear();
        crowd.forEach(WatchHandle::end);
        cluster.pass(ofSeconds(7));
        assertThat(follower.versions()).containsExactly(missed);
    }

    @Test
    void whoIsNotReadyUntilDeletedKeysMayBeForgottenIsToldSo() {
        follower.takeChanges(false);
        cluster.join(under("a"), since, follower);
        cluster.pass(WatchedCluster.FORGET_AFTER);
        assertThat(follower.end()).contains(End.TOO_OLD);
    }

    @Test
    void whoFallsBehindAgainKeepsTheGroundThatItHasMadeUp() {
        delayPages();
        WatchHandle following = cluster.join(under("a"), since, follower);
        cluster.hear();
        follower.takeChanges(false);
        Version untold = cluster.put("a");
        cluster.pass(ofSeconds(2));
        assertThat(following.position()).isStrictlyBetween(missed.hlc(), untold.hlc());
    }

    private void delayPages() {
        cluster.delay(Query.class);
        cluster.delay(ListKeys.class);
    }

    private void refusePages() {
        cluster.refuse(Query.class);
        cluster.refuse(ListKeys.class);
    }
}
