package io.kadmos.dht.register.watch;

import static io.kadmos.dht.register.watch.WatchedCluster.under;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.message.Request.ListKeys;
import io.kadmos.dht.message.Request.Prepare;
import io.kadmos.dht.message.Request.WatchKeys;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Subscriber.End;
import io.kadmos.dht.register.WatchHandle;
import io.kadmos.simulation.clients.RecordingSubscriber;

/** Tests what subscribers receive when members have lost entries of their change logs (protocol.md R22). */
class GapsTest {

    private final WatchedCluster cluster = new WatchedCluster();
    private final RecordingSubscriber subscriber = new RecordingSubscriber();
    private final WatchHandle watching = cluster.watch(under("a"), subscriber);

    @Test
    void oneListingClosesAGap() {
        Version forgotten = putAndForget("a");
        untilAPageIsOnItsWay();
        assertThat(watching.position()).isLessThan(forgotten.hlc());
        cluster.pass(ofSeconds(8));
        assertThat(subscriber.versions()).containsExactly(forgotten);
        assertThat(watching.position()).isGreaterThan(forgotten.hlc());
    }

    @Test
    void aLiveChangeIsNotFollowedByAnOlderPage() {
        putAndForget("a");
        untilAPageIsOnItsWay();
        Version live = cluster.put("a");
        cluster.pass(ofSeconds(2));
        assertThat(subscriber.versions()).containsExactly(live);
    }

    /** While only other keys are watched, the gateway receives no change that would supersede the page. */
    @Test
    void aSubscriberThatJoinsDuringAListingGetsNothingOlder() {
        putAndForget("a");
        untilAPageIsOnItsWay();
        watching.end();
        cluster.hear();
        cluster.watch(under("b"), new RecordingSubscriber());
        cluster.put("a");
        RecordingSubscriber late = new RecordingSubscriber();
        cluster.watch(under("a"), late);
        cluster.pass(ofSeconds(2));
        assertThat(late.versions()).isEmpty();
        Version live = cluster.put("a");
        assertThat(late.versions()).containsExactly(live);
    }

    @Test
    void aPageIsNewerThanWhatWasReportedLiveBeforeItWasAskedFor() {
        Version onFirstPage = putAndForget("a1");
        putAndForget("a2");
        untilAPageIsOnItsWay();
        Version live = cluster.put("a2");
        Version last = putAndForget("a2");
        cluster.pass(ofSeconds(3));
        assertThat(subscriber.versions()).containsExactly(live, onFirstPage, last);
    }

    @Test
    void aGapThatOpensDuringAListingIsClosedByAnotherOne() {
        putAndForget("a");
        untilAPageIsOnItsWay();
        Version last = putAndForget("a");
        cluster.pass(ofSeconds(9));
        assertThat(subscriber.versions()).endsWith(last);
    }

    @Test
    void aMemberThatRestartedCountsAgainAfterAListing() {
        cluster.second.states = false;
        cluster.third.states = false;
        cluster.first.restart();
        untilAPageIsOnItsWay();
        cluster.pass(ofSeconds(1));
        long listed = cluster.now();
        cluster.second.states = true;
        cluster.pass(ofSeconds(1));
        assertThat(watching.position()).isGreaterThan(listed);
    }

    @Test
    void listsNothingBeforeAQuorumReportsItsStartPosition() {
        cluster.members.forEach(each -> each.states = false);
        Version forgotten = putAndForget("a");
        cluster.pass(ofSeconds(7));
        assertThat(cluster.asked(ListKeys.class)).isEmpty();
        cluster.members.forEach(each -> each.states = true);
        cluster.pass(ofSeconds(1));
        assertThat(subscriber.versions()).containsExactly(forgotten);
    }

    @Test
    void aChangeIsListedWhileNoQuorumReportsMore() {
        cluster.refuse(WatchKeys.class);
        Version unreported = cluster.put("a");
        cluster.pass(ofSeconds(7));
        assertThat(subscriber.versions()).containsExactly(unreported);
    }

    @Test
    void aBreakInWhichDeletedKeysMayBeForgottenEndsAllSubscribers() {
        cluster.refuse(WatchKeys.class);
        cluster.refuse(ListKeys.class);
        cluster.pass(WatchedCluster.FORGET_AFTER);
        cluster.refuseNothing();
        cluster.pass(ofSeconds(3));
        assertThat(subscriber.end()).contains(End.TOO_OLD);
    }

    /** The listing begins in time and ends soon after the limit, so no later check of the position ends anybody. */
    @Test
    void aListingThatStallsUntilDeletedKeysMayBeForgottenEndsItsSubscribers() {
        cluster.members.forEach(each -> each.states = false);
        Version forgotten = putAndForget("a");
        cluster.pass(WatchedCluster.FORGET_AFTER.minusSeconds(6));
        cluster.refuse(ListKeys.class);
        cluster.members.forEach(each -> each.states = true);
        cluster.pass(ofSeconds(1));
        assertThat(cluster.asked(ListKeys.class)).isNotEmpty();
        assertThat(subscriber.end()).isEmpty();

        cluster.pass(ofSeconds(6));
        assertThat(watching.position()).isLessThan(forgotten.hlc());
        cluster.refuseNothing();
        cluster.pass(ofSeconds(3));

        assertThat(subscriber.end()).contains(End.TOO_OLD);
    }

    @Test
    void aListedStateIsNotFollowedPermanentlyByAnOlderOne() {
        cluster.watch(under("a"), subscriber);
        cluster.refuse(Prepare.class);
        StoredRecord older = cluster.value();
        cluster.third.refused.add(WatchKeys.class);
        cluster.first.accept("a", older);
        cluster.third.accept("a", older);
        cluster.hear();
        StoredRecord newer = cluster.value();
        List.of(cluster.first, cluster.second).forEach(each -> {
            each.hold("a", newer);
            each.restart();
        });
        cluster.third.refused.add(ListKeys.class);
        cluster.pass(ofSeconds(7));
        cluster.third.refused.remove(WatchKeys.class);
        cluster.pass(ofSeconds(6));
        cluster.refuseNothing();
        cluster.pass(ofSeconds(20));
        assertThat(subscriber.versions()).endsWith(newer.header().version());
    }

    private Version putAndForget(String key) {
        cluster.members.forEach(PlayedMember::restart);
        return cluster.putUnreported(key);
    }

    private void untilAPageIsOnItsWay() {
        cluster.delay(ListKeys.class);
        cluster.untilAsked(ListKeys.class);
    }
}
