package io.kadmos.http.events;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

import io.kadmos.access.ClientNetwork;
import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.event.NodeEvent.Phase;
import io.kadmos.dht.event.NodeEvent.RoundEnd;

final class EventFeedTest {

    private static final Duration NOW = Duration.ofMillis(1);

    private static final ClientNetwork CLIENT = ClientNetwork.of("192.0.2.1");

    private final EventFeed feed = new EventFeed(EventFeed.MAX_SUBSCRIBERS);

    @Test
    void reportsRareEventsToEverySubscriberAndFrequentOnesToNone() throws InterruptedException {
        EventBuffer one = feed.follow(CLIENT).orElseThrow();
        EventBuffer other = feed.follow(CLIENT).orElseThrow();

        feed.accept(new NodeEvent.DatagramSent(100));
        feed.accept(new NodeEvent.RoundEnded(Phase.QUERY, RoundEnd.SUCCEEDED));
        feed.accept(new NodeEvent.SlotActivated(7));

        assertThat(one.take(NOW)).containsExactly(new NodeEvent.SlotActivated(7));
        assertThat(other.take(NOW)).containsExactly(new NodeEvent.SlotActivated(7));
    }

    @Test
    void cutsASubscriberWhoseBufferIsFullAndKeepsTheOthers() throws InterruptedException {
        EventBuffer slow = feed.follow(CLIENT).orElseThrow();
        EventBuffer quick = feed.follow(CLIENT).orElseThrow();

        for (int slot = 0; slot <= EventBuffer.MAX_EVENTS; slot++) {
            feed.accept(new NodeEvent.SlotActivated(slot));
            quick.take(NOW);
        }

        assertThat(slow.isClosed()).isTrue();
        assertThat(slow.take(NOW)).isEmpty();
        assertThat(quick.isClosed()).isFalse();
    }

    @Test
    void rejectsSubscribersBeyondTheLimit() {
        List<EventBuffer> followers = Stream.generate(() -> feed.follow(CLIENT).orElseThrow())
                .limit(EventFeed.MAX_SUBSCRIBERS).toList();

        assertThat(feed.follow(CLIENT)).isEmpty();
        feed.leave(followers.getFirst());
        assertThat(feed.follow(CLIENT)).isPresent();
    }

    @Test
    void letsEverySubscriberGoWhenItCloses() {
        EventBuffer buffer = feed.follow(CLIENT).orElseThrow();

        feed.close();

        assertThat(buffer.isClosed()).isTrue();
        assertThat(feed.follow(CLIENT)).isEmpty();
    }

    @Test
    void appliesTheShareOfAnAddressOnlyAtTheLimit() {
        EventFeed shared = new EventFeed(2);
        List<EventBuffer> all = Stream.generate(() -> shared.follow(CLIENT).orElseThrow())
                .limit(EventFeed.MAX_SUBSCRIBERS).toList();
        assertThat(shared.follow(CLIENT)).isEmpty();

        ClientNetwork other = ClientNetwork.of("192.0.2.2");
        assertThat(shared.follow(other)).isPresent();
        assertThat(shared.follow(other)).isPresent();
        assertThat(shared.follow(other)).isEmpty();

        assertThat(all.stream().filter(EventBuffer::isClosed)).containsExactlyElementsOf(all.subList(30, 32));
        assertThat(shared.followers()).isEqualTo(EventFeed.MAX_SUBSCRIBERS);
    }
}
