package io.kadmos.dht.register.coordinator;

import static io.kadmos.dht.register.ListingDetail.METADATA;
import static io.kadmos.dht.register.ListingDetail.SMALL_VALUES;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.CALL;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.EXPIRED;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.PAUSE;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.current;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.listed;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.row;
import static io.kadmos.dht.register.coordinator.write.Samples.A;
import static io.kadmos.dht.register.coordinator.write.Samples.B;
import static io.kadmos.dht.register.coordinator.write.Samples.C;
import static io.kadmos.dht.register.coordinator.write.Samples.held;
import static io.kadmos.dht.register.coordinator.write.Samples.record;
import static io.kadmos.dht.register.coordinator.write.Samples.tombstone;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.Response.KeysListed;
import io.kadmos.dht.record.KeyEntry;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Summary;
import io.kadmos.dht.register.KeyChange;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.NotApplied.Reason;
import io.kadmos.dht.register.RangePage;
import io.kadmos.dht.register.coordinator.listing.KeyChangesPage;

class RangeClientTest {

    private static final StoredRecord VALUE = record(1, "v");
    private static final Response GONE = current(held(tombstone(2)));
    private static final KeyRange ALL = KeyRange.of("", "");

    private final ScriptedGateway gateway = ScriptedGateway.bootstrapped();
    private final List<Object> reported = new ArrayList<>();

    @Test
    void returnsAPartialPageAfterTwoSurveys() {
        list();
        allListOnly(row("a", VALUE));
        allListOnly(row("b", VALUE));
        assertThat(reported).containsExactly(new RangePage(List.of(found("a"), found("b")), "b"));
    }

    @Test
    void queriesAFolderAgainWhenItsFirstKeyIsDeleted() {
        list();
        gateway.reply(listed(row("a/1", EXPIRED), row("b", VALUE)), A, B);
        gateway.reply(GONE, A, B);
        gateway.reply(listed(row("a/2", VALUE), row("b", VALUE)), A, B);
        assertThat(reported).containsExactly(new RangePage(List.of(new RangePage.Folder("a/"), found("b")), null));
    }

    @Test
    void returnsABodyOnlyIfItsBallotIsTheProvedOne() {
        StoredRecord newer = record(2, "w");
        gateway.ranges.list(new KeyRanges(List.of(ALL)), 100, SMALL_VALUES, CALL, reported::add);

        gateway.reply(listed(withBody("a", VALUE), withBody("b", VALUE), withBody("c", VALUE)), A);
        gateway.reply(listed(row("a", VALUE), row("b", newer), row("c", newer)), B, C);

        assertThat(reported).containsExactly(new RangePage(List.of(found("a").with(VALUE.body()),
                RangePage.Found.of(Key.of("b"), Summary.of(newer)),
                RangePage.Found.of(Key.of("c"), Summary.of(newer))), null));
    }

    @Test
    void readsAnExpiredKeyAlthoughItsBodyWasSent() {
        gateway.ranges.list(new KeyRanges(List.of(ALL)), 100, SMALL_VALUES, CALL, reported::add);

        gateway.reply(listed(withBody("a", EXPIRED)), A, B);
        gateway.reply(current(held(VALUE)), A, B);

        assertThat(reported).containsExactly(new RangePage(List.of(found("a").with(VALUE.body())), null));
    }

    @Test
    void aPageEndsBeforeAKeyThatCannotBeRead() {
        list();
        gateway.reply(listed(row("a", VALUE), row("b", EXPIRED), row("c", VALUE)), A, B);
        gateway.pass(CALL.timeout());
        assertThat(reported).containsExactly(new RangePage(List.of(found("a")), "a"));
    }

    @Test
    void aListingFailsThatComesNoFurtherThanADeletedKeyNamedLikeItsFolder() {
        list();
        allListOnly(row("a/", tombstone(2)));
        gateway.pass(CALL.timeout());
        assertThat(reported).containsExactly(new NotApplied(Reason.TIMED_OUT));
    }

    @Test
    void allKeysInDoubtAreReadHoweverManyTheyAre() {
        list();
        KeyEntry[] rows = IntStream.range(10, 90).mapToObj(i -> row("k" + i, EXPIRED)).toArray(KeyEntry[]::new);
        gateway.reply(listed(rows), A, B);
        for (int i = 0; i < rows.length; i++) {
            gateway.reply(GONE, A, B);
            gateway.pass(Duration.ZERO);
        }
        assertThat(reported).containsExactly(new RangePage(List.of(), null));
    }

    @Test
    void listingsForWhichThereIsNoMemoryWaitUntilTheirDeadlines() {
        list();
        list();
        gateway.ranges.list(new KeyRanges(List.of(ALL)), 1, METADATA, Call.within(PAUSE), reported::add);
        gateway.ranges.changes(ALL, 1, Call.within(PAUSE), reported::add);
        gateway.pass(PAUSE);
        assertThat(reported).containsExactly(new NotApplied(Reason.OVERLOADED), Optional.empty());
    }

    @Test
    void changesDistinguishExpiryFromDeletion() {
        gateway.ranges.changes(ALL, 1, CALL, reported::add);
        gateway.reply(listed(row("a", EXPIRED), row("b", tombstone(2))), A, B);
        gateway.reply(GONE, A, B);
        assertThat(reported).containsExactly(Optional.of(new KeyChangesPage(
                List.of(KeyChange.of(Key.of("a"), null, true), KeyChange.of(Key.of("b"), null, false)), null)));
    }

    @Test
    void noChangesAreReportedIfOneKeyCannotBeRead() {
        gateway.ranges.changes(ALL, 1, CALL, reported::add);
        gateway.reply(listed(row("a", VALUE), row("b", EXPIRED)), A, B);
        gateway.pass(CALL.timeout());
        assertThat(reported).containsExactly(Optional.empty());
    }

    private void list() {
        gateway.ranges.list(new KeyRanges(List.of(KeyRange.of("", "/"))), 100, METADATA, CALL, reported::add);
    }

    /** A majority lists one row, and report nothing about the rest of the range. */
    private void allListOnly(KeyEntry only) {
        gateway.reply(new KeysListed(null, List.of(only), KeyRange.justAfter(only.key())), A, B);
    }

    private static KeyEntry withBody(String key, StoredRecord stored) {
        return new KeyEntry(Key.of(key), Summary.of(stored), stored.body());
    }

    private static RangePage.Found found(String key) {
        return RangePage.Found.of(Key.of(key), Summary.of(VALUE));
    }
}
