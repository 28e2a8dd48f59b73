package io.kadmos.dht.register.watch;

import static io.kadmos.dht.register.watch.WatchedCluster.one;
import static io.kadmos.dht.register.watch.WatchedCluster.under;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Request.Prepare;
import io.kadmos.dht.message.Request.WatchKeys;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.ChangePoint;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.register.KeyChange;
import io.kadmos.dht.register.Subscriber;
import io.kadmos.dht.register.Subscriber.End;
import io.kadmos.dht.register.WatchHandle;
import io.kadmos.dht.register.WatchedKeys;
import io.kadmos.simulation.clients.RecordingSubscriber;

/** Tests adding and removing subscribers, and the requests that the gateway sends for them (protocol.md R22). */
class SubscribersTest {

    private final WatchedCluster cluster = new WatchedCluster();
    private final RecordingSubscriber follower = new RecordingSubscriber();

    @Test
    void aFollowerOfARangeHearsFromItsBeginToBeforeItsEnd() {
        cluster.follow(under(""), new RecordingSubscriber());
        KeyRange range = KeyRange.of("b", "").from(Bytes.wrap(Key.of("b2").utf8()));
        cluster.follow(new WatchedKeys.Many(new KeyRanges(List.of(range))), follower);
        List.of("a", "b1", "b2", "b3", "c").forEach(cluster::put);
        assertThat(follower.told()).containsExactly("put b2", "put b3");
    }

    @Test
    void aFollowerOfKeysThatAreFollowedIsLiveAtOnce() {
        cluster.follow(under("a"), new RecordingSubscriber());
        cluster.join(one("a1"), WatchHandle.NOW, follower);
        assertThat(follower.isLive()).isTrue();
    }

    @Test
    void aFollowerOfOtherKeysHasTheMembersAskedAtOnceAndIsLiveWhenTheyAnswer() {
        cluster.follow(one("a"), new RecordingSubscriber());
        cluster.join(one("b"), WatchHandle.NOW, follower);
        assertThat(isAskedFor("b")).isTrue();
        assertThat(follower.isLive()).isFalse();
        cluster.hear();
        cluster.put("b");
        assertThat(follower.told()).containsExactly("put b");
    }

    @Test
    void furtherKeysCostNoFurtherQuestionsInTheLongRun() {
        cluster.follow(one("a"), follower);
        List<Request> forOneKey = cluster.askedWithin(ofSeconds(1));
        cluster.follow(one("b"), new RecordingSubscriber());
        assertThat(cluster.askedWithin(ofSeconds(1))).hasSameSizeAs(forOneKey);
    }

    @Test
    void nobodyBecomesLiveWhileASlotIsServedByNoQuorum() {
        cluster.follow(one("a"), new RecordingSubscriber());
        cluster.members.forEach(each -> each.served = WatchedCluster.BOTH_SLOTS.subList(0, 1));
        cluster.hear();
        cluster.follow(one("a"), follower);
        cluster.first.served = null;
        cluster.hear();
        assertThat(follower.isLive()).isFalse();
        cluster.second.served = null;
        cluster.hear();
        assertThat(follower.isLive()).isTrue();
    }

    @Test
    void theFirstFollowerIsNotLiveBeforeItHasAPosition() {
        cluster.second.states = false;
        cluster.third.states = false;
        WatchHandle following = cluster.follow(one("a"), follower);
        cluster.first.restart();
        cluster.first.states = false;
        cluster.hear();
        cluster.second.states = true;
        cluster.hear();
        assertThat(follower.isLive()).isFalse();
        cluster.first.states = true;
        cluster.hear();
        assertThat(follower.isLive()).isTrue();
        assertThat(following.position()).isPositive();
    }

    @Test
    void aNodeIsAskedWhenItComesToServeSlots() {
        cluster.follow(one("a"), new RecordingSubscriber());
        cluster.moveSlots();
        cluster.join(one("a"), WatchHandle.NOW, follower);
        assertThat(follower.isLive()).isFalse();
        cluster.pass(ofSeconds(1));
        assertThat(follower.isLive()).isTrue();
    }

    @Test
    void thePositionRisesOnTheWordOfAQuorumWhileNothingChanges() {
        cluster.third.refused.add(WatchKeys.class);
        WatchHandle following = cluster.follow(one("a"), follower);
        long begin = cluster.now();
        cluster.pass(ofSeconds(1));
        assertThat(following.position()).isGreaterThan(begin);
    }

    @Test
    void thePositionOfAFollowerOfNoKeysRisesToo() {
        WatchHandle following = cluster.follow(new WatchedKeys.Many(new KeyRanges(List.of())), follower);
        long begin = cluster.now();
        cluster.pass(ofSeconds(1));
        assertThat(following.position()).isGreaterThan(begin);
    }

    @Test
    void whoLeavesHearsNoMoreAndOthersOfItsKeyGoOn() {
        RecordingSubscriber staying = new RecordingSubscriber();
        cluster.follow(one("a"), staying);
        WatchHandle leaving = cluster.follow(one("a"), follower);
        leaving.end();
        leaving.end();
        cluster.put("a");
        assertThat(follower.told()).isEmpty();
        assertThat(staying.told()).containsExactly("put a");
        assertThat(cluster.followers.count()).isOne();
    }

    @Test
    void theKeysOfThoseWhoLeftAreNoLongerAskedFor() {
        cluster.follow(one("a"), follower);
        cluster.follow(one("b"), new RecordingSubscriber()).end();
        cluster.follow(under("c"), new RecordingSubscriber()).end();
        cluster.pass(ofSeconds(1));
        assertThat(List.of("a", "b", "c")).filteredOn(this::isAskedFor).containsExactly("a");
    }

    @Test
    void aClientThatPollsIsLiveAtOnceWhenItComesAgain() {
        cluster.follow(one("a"), new RecordingSubscriber()).end();
        cluster.pass(ofSeconds(5));
        cluster.join(one("a"), WatchHandle.NOW, follower);
        assertThat(follower.isLive()).isTrue();
    }

    @Test
    void withoutFollowersAGatewayFallsSilentThoughAChangeIsUndecided() {
        cluster.refuse(Prepare.class);
        cluster.follow(one("a"), follower).end();
        cluster.first.accept("a", cluster.value());
        cluster.pass(ofSeconds(16));
        assertThat(cluster.askedWithin(ofSeconds(10))).isEmpty();
    }

    @Test
    void aGatewayThatHadFallenSilentAsksForNothingOfBefore() {
        cluster.follow(one("a"), new RecordingSubscriber()).end();
        cluster.pass(ofSeconds(11));
        cluster.join(one("a"), WatchHandle.NOW, follower);
        assertThat(cluster.asked(WatchKeys.class).getLast().behind()).isEqualTo(ChangePoint.NONE);
    }

    @Test
    void allAreToldThatTheNodeCloses() {
        RecordingSubscriber ofRange = new RecordingSubscriber();
        cluster.follow(one("a"), follower);
        cluster.follow(under("a"), ofRange);
        cluster.followers.close();
        assertThat(follower.end()).contains(End.CLOSED);
        assertThat(ofRange.end()).contains(End.CLOSED);
        assertThat(cluster.followers.count()).isZero();
    }

    @Test
    void oneFollowerTooManyIsToldSo() {
        WatchedKeys keys = one("a");
        RecordingSubscriber crowd = new RecordingSubscriber();
        cluster.follow(keys, crowd);
        IntStream.range(1, Subscribers.MOST).forEach(_ -> cluster.join(keys, WatchHandle.NOW, crowd));
        cluster.follow(keys, follower);
        assertThat(crowd.end()).isEmpty();
        assertThat(follower.end()).contains(End.TOO_MANY);
    }

    @Test
    void aFollowerThatDoesNotSayWhenItIsReadyAlwaysIs() {
        cluster.follow(one("a"), new Subscriber() {
            @Override
            public void live() {}

            @Override
            public void changed(KeyChange change) {
                follower.changed(change);
            }

            @Override
            public void ended(End end) {}
        });
        cluster.put("a");
        assertThat(follower.told()).containsExactly("put a");
    }

    @Test
    void aPositionNeverFalls() {
        cluster.follow(one("a"), new RecordingSubscriber());
        long ofAnotherGateway = cluster.now();
        WatchHandle following = cluster.join(one("a"), ofAnotherGateway, follower);
        long before = following.position();
        cluster.hear();
        assertThat(following.position()).isGreaterThanOrEqualTo(before);
    }

    private boolean isAskedFor(String key) {
        return cluster.asked(WatchKeys.class).getLast().followed().cover(Key.of(key));
    }
}
