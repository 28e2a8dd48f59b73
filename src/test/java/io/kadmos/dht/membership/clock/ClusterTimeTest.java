package io.kadmos.dht.membership.clock;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.LogLines;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.membership.MembershipFixture;
import io.kadmos.dht.membership.peer.AddressBook;
import io.kadmos.dht.membership.peer.Moment;
import io.kadmos.dht.message.Announcement;
import io.kadmos.dht.message.Introduction;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.TrustedTime;

class ClusterTimeTest {

    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    private Moment now = new Moment(Duration.ZERO, NOW);
    private final AddressBook book = new AddressBook();
    private Duration slept = Duration.ZERO;
    private OptionalInt otherMembers = OptionalInt.empty();
    private final ClusterTime time = new ClusterTime(book, () -> now, _ -> slept, () -> otherMembers);

    @ParameterizedTest
    @CsvSource({"-PT2M, 0", "PT23H, 0", "PT25H, 1"})
    void aRejectedTimestampIsLoggedOnlyIfItIsFarAheadOfTheWallClock(Duration ahead, int warnings) {
        Contact peer = new Contact(Key.of("other").id(), MembershipFixture.endpoint(1));
        book.responded(peer, new Introduction("other", new DiskId(1, 1), 1, peer.endpoint(), null, NodeState.ACTIVE, 0,
                "test", 0, false, Announcement.NONE), now);

        assertThat(LogLines.warnings(ClusterTime.class.getName(),
                () -> time.refused(peer.id(), HybridClock.at(NOW.plus(ahead))))).hasSize(warnings);
    }

    /**
     * The other clocks may be corrected a moment later, and promises that this node makes by their time are binding.
     */
    @Test
    void keepsPollingWhileTheAgreedTimeDiffersFromItsOwn() {
        otherMembers = OptionalInt.of(2);
        Instant far = NOW.plus(Duration.ofDays(200));
        bothOthersReport(far);
        assertThat(time.time()).contains(far);
        assertThat(time.isInDoubt()).isTrue();

        bothOthersReport(NOW);
        assertThat(time.time()).contains(NOW);
        assertThat(time.isInDoubt()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"2, true", "4, true", "5, false"})
    void aJoinerAssumesNoMajorityBeforeItKnowsTheClusterSize(int others, boolean areMost) {
        bothOthersReport(NOW);
        assertThat(time.time()).isEmpty();

        otherMembers = OptionalInt.of(others);
        assertThat(time.time().isPresent()).isEqualTo(areMost);
    }

    /** The machine was suspended for an hour while the response waited in its socket buffer. */
    @Test
    void aResponseRequestedBeforeAClockStepConfirmsNothing() {
        otherMembers = OptionalInt.of(1);
        report("other", NOW, Duration.ZERO);

        now = new Moment(Duration.ofSeconds(1), NOW.plus(Duration.ofHours(1)));
        report("other", NOW, Duration.ofMillis(5));
        assertThat(time.trusted()).isEqualTo(TrustedTime.UNKNOWN);

        report("other", now.wall(), Duration.ZERO);
        assertThat(time.trusted().instant()).contains(now.wall());
    }

    @ParameterizedTest
    @CsvSource({"PT8H, PT8H, PT8H", "PT8H, PT0S, PT0S", "P365D, PT8H, PT8H", "-PT8H, PT8H, PT0S"})
    void aSingleNodeFollowsOnlyThePartOfAJumpThatItHasSlept(Duration jump, Duration sleep, Duration followed) {
        otherMembers = OptionalInt.of(0);
        assertThat(time.trusted().instant()).contains(NOW);

        now = new Moment(Duration.ZERO, NOW.plus(jump));
        slept = sleep;

        assertThat(time.trusted().instant()).contains(NOW.plus(followed));
    }

    @Test
    void nodesThatHaveSleptTogetherAgreeOnTheNewTimeAtOnce() {
        ClusterTime other = new ClusterTime(book, () -> now, _ -> slept, () -> otherMembers);
        Id peer = Key.of("peer").id();
        otherMembers = OptionalInt.of(2);
        time.reported(peer, other.pong(), Duration.ZERO);
        other.reported(peer, time.pong(), Duration.ZERO);

        slept = Duration.ofHours(8);
        now = new Moment(Duration.ZERO, NOW.plus(slept));
        assertThat(time.trusted()).isEqualTo(TrustedTime.UNKNOWN);
        time.reported(peer, other.pong(), Duration.ZERO);

        assertThat(time.trusted().instant()).contains(now.wall());
    }

    private void bothOthersReport(Instant theirs) {
        List.of("one", "other").forEach(name -> report(name, theirs, Duration.ZERO));
    }

    private void report(String name, Instant theirs, Duration roundTrip) {
        Response.Pong pong = new Response.Pong(theirs.toEpochMilli(), theirs.toEpochMilli());
        time.reported(Key.of(name).id(), pong, roundTrip);
    }
}
