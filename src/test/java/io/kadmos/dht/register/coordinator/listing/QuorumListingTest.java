package io.kadmos.dht.register.coordinator.listing;

import static io.kadmos.dht.register.coordinator.write.Samples.A;
import static io.kadmos.dht.register.coordinator.write.Samples.B;
import static io.kadmos.dht.register.coordinator.write.Samples.C;
import static io.kadmos.dht.register.coordinator.write.Samples.CONFIGURATION;
import static io.kadmos.dht.register.coordinator.write.Samples.NEWER;
import static io.kadmos.dht.register.coordinator.write.Samples.OUTSIDER;
import static io.kadmos.dht.register.coordinator.write.Samples.ballot;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.RowDigest;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.register.KeyPage;
import io.kadmos.dht.register.coordinator.listing.QuorumListing.Step;

class QuorumListingTest {

    /** The keys, in row order. */
    private static final List<Key> KEYS = Stream.of("a", "b", "c", "d").map(Key::of).sorted(Key.BY_ID).toList();

    private final QuorumListing listing = new QuorumListing(CONFIGURATION);

    @Test
    void reportsWhatAnyMemberOfAQuorumHolds() {
        assertThat(listing.responded(A, rows(false, 1, 3))).isEqualTo(new Step.Wait());
        assertThat(listing.responded(C, rows(false, 0, 1))).isEqualTo(page(false, 0, 1, 3));
    }

    @Test
    void stopsAtTheEndOfTheShortestPartialPage() {
        listing.responded(A, rows(false, 0, 2, 3));
        assertThat(listing.responded(B, rows(true, 0, 1))).isEqualTo(page(true, 0, 1));
    }

    @Test
    void anEmptySlotHasNoKeys() {
        listing.responded(A, rows(false));
        assertThat(listing.responded(B, rows(false))).isEqualTo(page(false));
    }

    @Test
    void aSilentMemberDoesNotCountForTheQuorum() {
        assertThat(listing.failed(A)).isEqualTo(new Step.Wait());
        listing.responded(B, rows(false, 0));
        assertThat(listing.responded(C, new Response.Busy())).isEqualTo(new Step.Impossible());
    }

    @Test
    void aMemberOfAnotherConfigurationHasNoVoteAndNoKeys() {
        listing.responded(A, rows(false, 0));
        assertThat(listing.responded(OUTSIDER, rows(false, 1))).isEqualTo(new Step.Wait());
        assertThat(listing.responded(A, rows(false, 2))).isEqualTo(new Step.Wait());
        assertThat(listing.failed(OUTSIDER)).isEqualTo(new Step.Wait());
        assertThat(listing.responded(B, rows(false, 3))).isEqualTo(page(false, 0, 3));
    }

    @Test
    void ignoresAnInconsistentResponse() {
        listing.responded(A, rows(true));
        listing.responded(B, rows(false, 1));
        assertThat(listing.responded(C, rows(false, 2))).isEqualTo(page(false, 1, 2));
    }

    @Test
    void salvagedRowsCountOnlyWithoutACompleteQuorum() {
        assertThat(listing.responded(A, salvaged(0))).isEqualTo(new Step.Wait());
        listing.responded(B, rows(false, 1));
        assertThat(listing.responded(C, rows(false, 2))).isEqualTo(page(false, 1, 2));

        QuorumListing corrupt = new QuorumListing(CONFIGURATION);
        corrupt.responded(A, salvaged(0));
        assertThat(corrupt.responded(B, salvaged(0, 1))).isEqualTo(new Step.Wait());
        assertThat(corrupt.responded(C, rows(false, 2))).isEqualTo(new Step.Complete(
                KeyPage.of(IntStream.of(0, 1, 2).mapToObj(KEYS::get).toList(), Set.of(), false).withGaps()));
    }

    @Test
    void salvagedRowsAreNotListedWhenTooFewMembersRespond() {
        listing.responded(A, salvaged(0));
        listing.failed(B);
        assertThat(listing.failed(C)).isEqualTo(new Step.Impossible());

        QuorumListing contradicted = new QuorumListing(CONFIGURATION);
        contradicted.responded(A, new Response.SalvagedRows(List.of(), true));
        contradicted.responded(B, salvaged(0));
        assertThat(contradicted.responded(C, rows(false, 2))).isEqualTo(new Step.Complete(
                KeyPage.of(List.of(KEYS.get(0), KEYS.get(2)), Set.of(), false).withGaps()));
    }

    @Test
    void aKeyIsCorruptIfOneMemberCannotReadIt() {
        listing.responded(A, rows(false, 0, 1));
        Response corrupt = new Response.Rows(
                List.of(new RowDigest(KEYS.get(0), ballot(0)), RowDigest.corrupt(KEYS.get(1))), false);
        assertThat(listing.responded(B, corrupt)).isEqualTo(new Step.Complete(
                KeyPage.of(KEYS.subList(0, 2), Set.of(KEYS.get(1)), false)));
    }

    @Test
    void aNewerConfigurationIsFollowedAndAnOlderOneIsNot() {
        assertThat(listing.responded(A, new Response.WrongEpoch(NEWER))).isEqualTo(new Step.Moved(NEWER));
        ConfigurationTransition ours = new ConfigurationTransition(null, CONFIGURATION);
        assertThat(listing.responded(B, new Response.WrongEpoch(ours))).isEqualTo(new Step.Wait());
    }

    private static Step page(boolean more, int... keys) {
        return new Step.Complete(KeyPage.of(IntStream.of(keys).mapToObj(KEYS::get).toList(), Set.of(), more));
    }

    private static Response salvaged(int... keys) {
        return new Response.SalvagedRows(rows(false, keys).rows(), false);
    }

    private static Response.Rows rows(boolean more, int... keys) {
        return new Response.Rows(IntStream.of(keys)
                .mapToObj(key -> new RowDigest(KEYS.get(key), ballot(key))).toList(), more);
    }
}
