package io.kadmos.service.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

import io.kadmos.service.limits.Admission;
import io.kadmos.service.store.PageMemory.Size;
import io.kadmos.service.store.PageMemory.Turn;

/** The budget has 32 MiB, of which pages share 12. */
final class PageMemoryTest {

    private static final int MIB = 1 << 20;
    private static final Size PAGE = new Size(MIB, 0);

    private long nowNanos;
    private final Admission budget = new Admission(1, 32 * MIB);
    private final PageMemory memory = new PageMemory(budget, () -> nowNanos);

    @Test
    void startsThePagesThatFitAndThenLetsClientsTakeTurns() {
        List<Turn> busy = request("busy", 20);
        Turn quiet = memory.request("quiet", PAGE);
        assertThat(started(busy)).isEqualTo(12);
        assertThat(memory.isShort()).isTrue();

        busy.get(0).close();
        busy.get(1).close();

        assertThat(started(busy)).isEqualTo(13);
        assertThat(quiet.start()).isDone();
        busy.forEach(Turn::close);
        assertThat(memory.waiting()).isZero();
        assertThat(memory.isShort()).isFalse();
    }

    @Test
    void aPageThatIsSmallerThanExpectedMakesRoomWhenItArrives() {
        List<Turn> pages = request("client", 13);

        pages.getFirst().markArrived();

        assertThat(started(pages)).isEqualTo(13);
    }

    @Test
    void aFewPagesRunBesideOtherUsersOfTheMemoryAndSlowReadersDoNotCountAmongThem() {
        budget.reserve(16 * MIB);
        List<Turn> pages = request("client", 20);
        assertThat(started(pages)).isEqualTo(PageMemory.MIN_CONCURRENT_PAGES);

        nowNanos += PageMemory.SLOW.toNanos();
        memory.startPagesThatFit();

        assertThat(started(pages)).isEqualTo(2 * PageMemory.MIN_CONCURRENT_PAGES);
    }

    @Test
    void aPageThatTheWholeBudgetCannotHoldNowWaitsAndIsPassed() {
        budget.reserve(27 * MIB);
        Turn large = memory.request("client", new Size(2 * MIB, 2 * MIB));

        assertThat(memory.request("client", PAGE).start()).isDone();
        assertThat(large.start()).isNotDone();

        budget.release(27 * MIB);
        memory.startPagesThatFit();
        assertThat(large.start()).isDone();
    }

    private List<Turn> request(String client, int pages) {
        return IntStream.range(0, pages).mapToObj(_ -> memory.request(client, PAGE)).toList();
    }

    private static long started(List<Turn> turns) {
        return turns.stream().filter(turn -> turn.start().isDone()).count();
    }
}
