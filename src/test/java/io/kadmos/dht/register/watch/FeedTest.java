package io.kadmos.dht.register.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.message.KeyChanges;
import io.kadmos.dht.record.ChangePoint;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.slot.Roster;
import io.kadmos.dht.slot.transfer.LoneReplica;

class FeedTest {

    private static final Roster.Duty DUTY = new Roster.Duty(LoneReplica.OTHER, Map.of(new Slot(0), 1), 0);

    private final Feed feed = new Feed();

    @Test
    void aLateResponseSetsNothingBackButANewLogDoes() {
        take(new ChangePoint(1, 5), false, 100);
        take(new ChangePoint(1, 3), true, 0);
        assertThat(feed.heard()).isEqualTo(new ChangePoint(1, 5));
        take(new ChangePoint(2, 0), false, 200);
        assertThat(feed.heard()).isEqualTo(new ChangePoint(2, 0));
    }

    @Test
    void aFeedIsCompleteFromItsFirstPosition() {
        take(new ChangePoint(1, 0), false, 0);
        assertThat(feed.coversKeys(1)).isFalse();
        take(new ChangePoint(1, 0), true, 100);
        take(new ChangePoint(1, 0), true, 200);
        assertThat(feed.coversKeys(1)).isTrue();
        assertThat(feed.reported(99)).isZero();
        assertThat(feed.reported(100)).isEqualTo(200);
    }

    @Test
    void aLateResponseAboutFewerKeysSkipsNoChangeOfTheOthers() {
        feed.onResponse(new KeyChanges(new ChangePoint(1, 5), true, 100, null, List.of()), DUTY, 2);
        take(new ChangePoint(1, 6), true, 200);
        assertThat(feed.heard()).isEqualTo(new ChangePoint(1, 5));
    }

    private void take(ChangePoint upTo, boolean continues, long until) {
        feed.onResponse(new KeyChanges(upTo, continues, until, null, List.of()), DUTY, 1);
    }
}
