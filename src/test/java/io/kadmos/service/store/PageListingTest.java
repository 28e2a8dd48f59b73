package io.kadmos.service.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.register.NotApplied;
import io.kadmos.service.api.Queueing;
import io.kadmos.service.api.Requester;
import io.kadmos.service.limits.Admission;
import io.kadmos.service.limits.Cost;
import io.kadmos.service.limits.FixedDelays;
import io.kadmos.service.limits.GatewaySettings;
import io.kadmos.service.limits.WorkWindow;

final class PageListingTest {

    private static final Duration DEADLINE = Duration.ofSeconds(2);

    private final Admission budget = new Admission(1, 32 << 20);
    private final PageMemory memory = new PageMemory(budget, () -> 0);
    private final WorkQueue queue = new WorkQueue(
            new WorkWindow(DEADLINE, 1_024,
                    new FixedDelays(() -> Duration.ZERO, () -> Duration.ZERO, InstantSource.system()), () -> 0),
            memory, new QueueListener(_ -> {}, (_, _) -> {}), new GatewaySettings(DEADLINE, 1, 0, 10, 8));

    /** The caller turns a failure into an exception, and closes only pages. */
    @Test
    void aFailedListingEndsItsTurnWhileMemoryIsShort() {
        budget.reserve(16 << 20);
        Requester client = Requester.NODE.with(Queueing.of("127.0.0.1", Queueing.Connection.NONE));
        NotApplied failure = new NotApplied(NotApplied.Reason.TIMED_OUT);

        for (int i = 0; i < PageMemory.MIN_CONCURRENT_PAGES; i++) {
            assertThat(new PageListing(queue, budget, client, Cost.ofPage(1_000), (_, hold) -> hold.apply(failure))
                    .await().get()).isEqualTo(failure);
        }

        assertThat(memory.request("client", new PageMemory.Size(1, 0)).start()).isDone();
    }
}
