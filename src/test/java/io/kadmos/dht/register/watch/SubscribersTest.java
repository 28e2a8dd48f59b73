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
    private final RecordingSubscriber subscriber = new RecordingSubscriber();

    @Test
    void aRangeSubscriptionIncludesItsStartAndExcludesItsEnd() {
        cluster.watch(under(""), new RecordingSubscriber());
        KeyRange range = KeyRange.of("b", "").from(Bytes.wrap(Key.of("b2").utf8()));
        cluster.watch(new WatchedKeys.Many(new KeyRanges(List.of(range))), subscriber);
        List.of("a", "b1", "b2", "b3", "c").forEach(cluster::put);
        assertThat(subscriber.reported()).containsExactly("put b2", "put b3");
    }

    @Test
    void aSubscriberOfWatchedKeysIsLiveAtOnce() {
        cluster.watch(under("a"), new RecordingSubscriber());
        cluster.join(one("a1"), WatchHandle.NOW, subscriber);
        assertThat(subscriber.isLive()).isTrue();
    }

    @Test
    void aSubscriberOfOtherKeysHasTheMembersAskedAtOnceAndIsLiveWhenTheyRespond() {
        cluster.watch(one("a"), new RecordingSubscriber());
        cluster.join(one("b"), WatchHandle.NOW, subscriber);
        assertThat(isAskedFor("b")).isTrue();
        assertThat(subscriber.isLive()).isFalse();
        cluster.hear();
        cluster.put("b");
        assertThat(subscriber.reported()).containsExactly("put b");
    }

    @Test
    void furtherKeysCostNoFurtherRequestsInTheLongRun() {
        cluster.watch(one("a"), subscriber);
        List<Request> forOneKey = cluster.askedWithin(ofSeconds(1));
        cluster.watch(one("b"), new RecordingSubscriber());
        assertThat(cluster.askedWithin(ofSeconds(1))).hasSameSizeAs(forOneKey);
    }

    @Test
    void nobodyBecomesLiveWhileASlotIsServedByNoQuorum() {
        cluster.watch(one("a"), new RecordingSubscriber());
        cluster.members.forEach(each -> each.served = WatchedCluster.BOTH_SLOTS.subList(0, 1));
        cluster.hear();
        cluster.watch(one("a"), subscriber);
        cluster.first.served = null;
        cluster.hear();
        assertThat(subscriber.isLive()).isFalse();
        cluster.second.served = null;
        cluster.hear();
        assertThat(subscriber.isLive()).isTrue();
    }

    @Test
    void theFirstSubscriberIsNotLiveBeforeItHasAPosition() {
        cluster.second.states = false;
        cluster.third.states = false;
        WatchHandle watching = cluster.watch(one("a"), subscriber);
        cluster.first.restart();
        cluster.first.states = false;
        cluster.hear();
        cluster.second.states = true;
        cluster.hear();
        assertThat(subscriber.isLive()).isFalse();
        cluster.first.states = true;
        cluster.hear();
        assertThat(subscriber.isLive()).isTrue();
        assertThat(watching.position()).isPositive();
    }

    @Test
    void aNodeIsAskedWhenItComesToServeSlots() {
        cluster.watch(one("a"), new RecordingSubscriber());
        cluster.moveSlots();
        cluster.join(one("a"), WatchHandle.NOW, subscriber);
        assertThat(subscriber.isLive()).isFalse();
        cluster.pass(ofSeconds(1));
        assertThat(subscriber.isLive()).isTrue();
    }

    @Test
    void aQuorumAdvancesThePositionWithoutChanges() {
        cluster.third.refused.add(WatchKeys.class);
        WatchHandle watching = cluster.watch(one("a"), subscriber);
        long begin = cluster.now();
        cluster.pass(ofSeconds(1));
        assertThat(watching.position()).isGreaterThan(begin);
    }

    @Test
    void thePositionOfASubscriberOfNoKeysRisesToo() {
        WatchHandle watching = cluster.watch(new WatchedKeys.Many(new KeyRanges(List.of())), subscriber);
        long begin = cluster.now();
        cluster.pass(ofSeconds(1));
        assertThat(watching.position()).isGreaterThan(begin);
    }

    @Test
    void cancellingOneSubscriberDoesNotAffectOthers() {
        RecordingSubscriber staying = new RecordingSubscriber();
        cluster.watch(one("a"), staying);
        WatchHandle leaving = cluster.watch(one("a"), subscriber);
        leaving.end();
        leaving.end();
        cluster.put("a");
        assertThat(subscriber.reported()).isEmpty();
        assertThat(staying.reported()).containsExactly("put a");
        assertThat(cluster.subscribers.count()).isOne();
    }

    @Test
    void theKeysOfThoseWhoLeftAreNoLongerAskedFor() {
        cluster.watch(one("a"), subscriber);
        cluster.watch(one("b"), new RecordingSubscriber()).end();
        cluster.watch(under("c"), new RecordingSubscriber()).end();
        cluster.pass(ofSeconds(1));
        assertThat(List.of("a", "b", "c")).filteredOn(this::isAskedFor).containsExactly("a");
    }

    @Test
    void aClientThatPollsIsLiveAtOnceWhenItComesAgain() {
        cluster.watch(one("a"), new RecordingSubscriber()).end();
        cluster.pass(ofSeconds(5));
        cluster.join(one("a"), WatchHandle.NOW, subscriber);
        assertThat(subscriber.isLive()).isTrue();
    }

    @Test
    void withoutSubscribersAGatewayFallsSilentThoughAChangeIsUndecided() {
        cluster.refuse(Prepare.class);
        cluster.watch(one("a"), subscriber).end();
        cluster.first.accept("a", cluster.value());
        cluster.pass(ofSeconds(16));
        assertThat(cluster.askedWithin(ofSeconds(10))).isEmpty();
    }

    @Test
    void aResumedGatewayRequestsNoEarlierChanges() {
        cluster.watch(one("a"), new RecordingSubscriber()).end();
        cluster.pass(ofSeconds(11));
        cluster.join(one("a"), WatchHandle.NOW, subscriber);
        assertThat(cluster.asked(WatchKeys.class).getLast().behind()).isEqualTo(ChangePoint.NONE);
    }

    @Test
    void notifiesAllSubscribersWhenTheNodeCloses() {
        RecordingSubscriber ofRange = new RecordingSubscriber();
        cluster.watch(one("a"), subscriber);
        cluster.watch(under("a"), ofRange);
        cluster.subscribers.close();
        assertThat(subscriber.end()).contains(End.CLOSED);
        assertThat(ofRange.end()).contains(End.CLOSED);
        assertThat(cluster.subscribers.count()).isZero();
    }

    @Test
    void rejectsSubscribersBeyondTheLimit() {
        WatchedKeys keys = one("a");
        RecordingSubscriber crowd = new RecordingSubscriber();
        cluster.watch(keys, crowd);
        IntStream.range(1, Subscribers.MAX_SUBSCRIBERS).forEach(_ -> cluster.join(keys, WatchHandle.NOW, crowd));
        cluster.watch(keys, subscriber);
        assertThat(crowd.end()).isEmpty();
        assertThat(subscriber.end()).contains(End.TOO_MANY);
    }

    @Test
    void aSubscriberIsReadyByDefault() {
        cluster.watch(one("a"), new Subscriber() {
            @Override
            public void live() {}

            @Override
            public void changed(KeyChange change) {
                subscriber.changed(change);
            }

            @Override
            public void ended(End end) {}
        });
        cluster.put("a");
        assertThat(subscriber.reported()).containsExactly("put a");
    }

    @Test
    void aPositionNeverFalls() {
        cluster.watch(one("a"), new RecordingSubscriber());
        long ofAnotherGateway = cluster.now();
        WatchHandle watching = cluster.join(one("a"), ofAnotherGateway, subscriber);
        long before = watching.position();
        cluster.hear();
        assertThat(watching.position()).isGreaterThanOrEqualTo(before);
    }

    private boolean isAskedFor(String key) {
        return cluster.asked(WatchKeys.class).getLast().watched().cover(Key.of(key));
    }
}
