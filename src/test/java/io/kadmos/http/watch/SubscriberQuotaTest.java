package io.kadmos.http.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

import io.kadmos.access.ClientNetwork;
import io.kadmos.problem.Problem;

final class SubscriberQuotaTest {

    private final SubscriberQuota followers = new SubscriberQuota(3, 2);
    private final AtomicInteger disconnect = new AtomicInteger();

    /** A subscriber that counts how often it is disconnected. */
    private record Counting(ClientNetwork network, Object name, AtomicInteger ended) implements SubscriberQuota.Client {

        @Override
        public void disconnect() {
            ended.incrementAndGet();
        }
    }

    private SubscriberQuota.Client client(String address) {
        return new Counting(ClientNetwork.of(address), new Object(), disconnect);
    }

    @Test
    void appliesTheShareOfAnAddressOnlyAtTheLimit() {
        SubscriberQuota.Client first = client("192.0.2.1");
        SubscriberQuota.Client newest = client("192.0.2.1");
        followers.enter(first);
        followers.enter(client("192.0.2.1"));
        followers.enter(newest);
        assertThatThrownBy(() -> followers.enter(client("192.0.2.1"))).isInstanceOfSatisfying(Problem.class,
                problem -> assertThat(problem.headers()).containsKey("Retry-After"));
        assertThat(disconnect).hasValue(0);

        followers.enter(client("192.0.2.2"));
        assertThat(disconnect).hasValue(1);
        followers.leave(newest);
        assertThat(followers.count()).as("the newest client was displaced").isEqualTo(3);
        assertThatThrownBy(() -> followers.enter(client("192.0.2.3"))).hasMessageContaining("max-followers");

        followers.leave(first);
        followers.leave(first);
        assertThat(followers.count()).isEqualTo(2);
    }

    @Test
    void letsEverybodyGoWhenTheNodeCloses() {
        followers.enter(client("192.0.2.1"));
        followers.enter(client("192.0.2.2"));
        followers.stop();
        assertThat(disconnect).hasValue(2);
        assertThatThrownBy(() -> followers.enter(client("192.0.2.1"))).hasMessageContaining("shutting down");
    }
}
