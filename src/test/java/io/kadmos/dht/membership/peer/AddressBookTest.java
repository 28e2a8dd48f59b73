package io.kadmos.dht.membership.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.MembershipFixture;
import io.kadmos.dht.message.Announcement;
import io.kadmos.dht.message.Introduction;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.NodeState;

class AddressBookTest {

    private static final DiskId DISK = new DiskId(1, 1);
    private static final DiskId OTHER_DISK = new DiskId(2, 2);
    private static final Endpoint HOME = MembershipFixture.endpoint(1);
    private static final Endpoint ELSEWHERE = MembershipFixture.endpoint(2);
    private static final Id ADA = new Id(1, 0, 0);

    private final AddressBook book = new AddressBook(2);

    @Test
    void addsAPeerThatResponded() {
        assertThat(responded(HOME, introduction(DISK, 1, HOME), 0)).isInstanceOf(AddressUpdate.New.class);
        assertThat(responded(HOME, introduction(DISK, 1, HOME), 1)).isInstanceOf(AddressUpdate.Same.class);
        assertThat(book.peer(ADA)).map(Peer::lastHeard).contains(at(1));
    }

    @Test
    void followsARestartToItsNewAddress() {
        responded(HOME, introduction(DISK, 1, HOME), 0);
        assertThat(responded(ELSEWHERE, introduction(DISK, 2, ELSEWHERE), 1)).isInstanceOf(AddressUpdate.Changed.class);
        assertThat(book.peer(ADA)).map(Peer::contact).contains(new Contact(ADA, ELSEWHERE));
    }

    @Test
    void ignoresALateResponseOfAnEarlierStart() {
        responded(HOME, introduction(DISK, 2, HOME), 0);
        assertThat(responded(HOME, introduction(DISK, 1, HOME).ofStart(7), 1))
                .isInstanceOf(AddressUpdate.Outdated.class);
        assertThat(book.peer(ADA)).map(peer -> peer.introduction().incarnation()).contains(2L);
    }

    /**
     * The node's disk was rolled back. Otherwise, the last state that the previous process reported would never change.
     */
    @Test
    void trustsAConflictWinnerWithALowerIncarnation() {
        responded(HOME, introduction(DISK, 3, HOME).ofStart(1).ofOneGone(), 0);
        Introduction putBack = introduction(DISK, 2, HOME).ofStart(2);
        assertThat(responded(HOME, putBack, 1)).isInstanceOf(AddressUpdate.Outdated.class);
        book.succeed(new Contact(ADA, HOME), putBack.start());
        assertThat(responded(HOME, putBack, 2)).isInstanceOf(AddressUpdate.Changed.class);
        assertThat(book.peer(ADA)).map(Peer::state).contains(NodeState.ACTIVE);
    }

    @Test
    void acceptsAnnouncementsFromAConflictWinner() {
        responded(HOME, introduction(DISK, 3, HOME).ofStart(1).ofOneGone(), 0);
        book.succeed(new Contact(ADA, HOME), 2);
        assertThat(book.introduced(ADA, introduction(DISK, 2, HOME).ofStart(2), at(1))).isTrue();
    }

    @Test
    void doesNotCompareTheIncarnationsOfTwoDisks() {
        responded(HOME, introduction(DISK, 9, HOME), 0);
        assertThat(responded(ELSEWHERE, introduction(OTHER_DISK, 1, ELSEWHERE), 1))
                .isInstanceOf(AddressUpdate.Competitor.class);
        assertThat(book.peer(ADA)).map(Peer::disk).contains(DISK);
    }

    @Test
    void prefersTheAdvertisedAddressOnceItResponded() {
        responded(ELSEWHERE, introduction(DISK, 1, HOME), 0);
        assertThat(book.peer(ADA)).map(Peer::contact).contains(new Contact(ADA, ELSEWHERE));
        responded(HOME, introduction(DISK, 1, HOME), 1);
        responded(ELSEWHERE, introduction(DISK, 1, HOME), 2);
        assertThat(book.peer(ADA)).map(Peer::contact).contains(new Contact(ADA, HOME));
    }

    @Test
    void aSuspectRegainsItsStateWhenHeard() {
        responded(HOME, introduction(DISK, 1, HOME), 0);
        assertThat(book.suspect(ADA)).map(Peer::state).contains(NodeState.SUSPECT);
        assertThat(book.suspect(ADA)).isEmpty();
        assertThat(book.heardCount()).isZero();
        assertThat(book.heard(ADA, at(1))).map(Peer::state).contains(NodeState.ACTIVE);
        assertThat(book.heard(ADA, at(2))).isEmpty();
    }

    @Test
    void evictsOnlyTheLongestSilentPeerWhenFull() {
        for (int i = 1; i <= 2; i++) {
            book.responded(new Contact(new Id(i, 0, 0), HOME), introduction(DISK, 1, HOME), at(i));
        }
        Contact third = new Contact(new Id(3, 0, 0), HOME);
        assertThat(book.responded(third, introduction(DISK, 1, HOME), at(3))).isEqualTo(new AddressUpdate.NoCapacity());

        book.suspect(new Id(2, 0, 0));
        book.suspect(new Id(1, 0, 0));
        assertThat(book.responded(third, introduction(DISK, 1, HOME), at(3))).isInstanceOf(AddressUpdate.New.class);
        assertThat(book.peers()).extracting(Peer::id).containsExactly(new Id(2, 0, 0), third.id());
    }

    private AddressUpdate responded(Endpoint where, Introduction introduction, int second) {
        return book.responded(new Contact(ADA, where), introduction, at(second));
    }

    private static Introduction introduction(DiskId disk, long incarnation, Endpoint advertised) {
        return new Introduction("ada", disk, incarnation, advertised, null, NodeState.ACTIVE, 0, "test", 0, false,
                Announcement.NONE);
    }

    private static Moment at(int second) {
        return new Moment(Duration.ofSeconds(second), Instant.EPOCH.plusSeconds(second));
    }
}
