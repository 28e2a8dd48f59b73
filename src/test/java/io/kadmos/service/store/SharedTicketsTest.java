package io.kadmos.service.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

import io.kadmos.service.limits.Cost;
import io.kadmos.service.limits.FixedDelays;
import io.kadmos.service.limits.WorkWindow;
import io.kadmos.service.limits.WorkWindow.Priority;
import io.kadmos.service.limits.WorkWindow.Ticket;
import io.kadmos.service.store.SharedTickets.Member;

final class SharedTicketsTest {

    private final WorkWindow window = new WorkWindow(Duration.ofSeconds(2), 1_024,
            new FixedDelays(() -> Duration.ZERO, () -> Duration.ZERO, InstantSource.system()), () -> 0);
    private final SharedTickets shared = new SharedTickets();

    @Test
    void requestsThatArriveDuringASnapshotShareTheNextTicket() {
        Member first = join("a");
        List<Member> later = IntStream.range(0, 500).mapToObj(client -> join("client-" + client)).toList();
        assertThat(later).noneMatch(member -> member.admitted().isDone());

        first.leave();

        assertThat(later.stream().map(member -> member.admitted().resultNow()).distinct()).hasSize(1);
        later.forEach(Member::leave);
        assertThat(window.busiestClient()).isEmpty();
    }

    @Test
    void aSnapshotDoesNotWaitInTheQueueOfAnotherClient() {
        Ticket page = request("busy");
        Member ofBusy = join("busy");
        assertThat(ofBusy.admitted()).isNotDone();

        Member ofQuiet = join("quiet");

        assertThat(ofQuiet.admitted()).isCompleted();
        assertThat(window.waiting()).isZero();
        ofBusy.leave();
        ofQuiet.leave();
        page.close();
        assertThat(window.busiestClient()).isEmpty();
    }

    @Test
    void aGroupWhoseRequestsHaveAllLeftDelaysNobody() {
        Member first = join("a");
        join("a").leave();
        Member third = join("a");

        first.leave();

        assertThat(third.admitted()).isCompleted();
        third.leave();
        assertThat(window.busiestClient()).isEmpty();
    }

    private Member join(String client) {
        return shared.join("app/", client, () -> request(client));
    }

    private Ticket request(String client) {
        return window.request(client, Cost.ofSnapshot(), Priority.NORMAL);
    }
}
