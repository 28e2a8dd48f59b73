package io.kadmos.dht.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.status.RoutingReport;

/** Tests that no caller, including the message decoder, can construct a record that violates its limits. */
class RecordBoundsTest {

    private static final Ballot BALLOT = new Ballot(1, 2, 3);
    private static final Version VERSION = new Version(4, 5);
    private static final AppliedOp WRITE = new AppliedOp(new OpId(6, 7), VERSION, true);
    private static final WriteHistory WRITE_HISTORY = WriteHistory.beginningIn(1);
    private static final RecordHeader VALUE = new RecordHeader(BALLOT, VERSION, false, RecordHeader.NEVER,
            WRITE_HISTORY);
    private static final RecordHeader TOMBSTONE = new RecordHeader(BALLOT, VERSION, true, RecordHeader.NEVER,
            WRITE_HISTORY);
    private static final RoutingReport.Entry CONTACT = new RoutingReport.Entry("", new Id(1, 2, 3),
            Endpoint.of(new byte[4], 1), NodeState.ACTIVE);

    static Stream<Arguments> numbers() {
        return Stream.of(
                number("writes of one round", 1, AppliedOp.MAX_WRITES,
                        n -> new AppliedOp(WRITE.op(), VERSION, true, n)),
                number("members of a slot", 1, 15, n -> new Configuration(1, members(n))),
                number("next members of a slot", 1, 15, n -> new Decree(BALLOT, members(n))),
                number("members of a new cluster", 1, 255, n -> new BootstrapRecord(members(n), 1, SlotSpace.DEFAULT)),
                number("replication factor", 1, 15, n -> new BootstrapRecord(members(1), n, SlotSpace.DEFAULT)),
                number("slot", 0, 0xffff, Slot::new),
                number("bits of a slot", 1, 16, SlotSpace::new),
                number("bytes of a value in a summary", 0, Manifest.MAX_VALUE_BYTES, n -> new Summary(VALUE, "", n)),
                number("bytes that are not folded", 0, Key.MAX_BYTES, n -> range("", "", "", n)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("numbers")
    void aNumberLiesWithinItsBounds(String what, int least, int most, IntFunction<?> made) {
        assertThat(made.apply(least)).isNotNull();
        assertThat(made.apply(most)).isNotNull();
        assertThatIllegalArgumentException().isThrownBy(() -> made.apply(least - 1));
        assertThatIllegalArgumentException().isThrownBy(() -> made.apply(most + 1));
    }

    static Stream<Arguments> sizes() {
        return Stream.of(
                size("value", Body.MAX_VALUE_BYTES, n -> new Body("", Bytes.wrap(new byte[n]))),
                size("content type", Body.MAX_CONTENT_TYPE, n -> new Body("t".repeat(n), Bytes.EMPTY)),
                size("remembered writes", 8, n -> new WriteHistory(9, 1, Collections.nCopies(n, WRITE))),
                size("remembered writes of a short chain", 2,
                        n -> new WriteHistory(2, 1, Collections.nCopies(n, WRITE))),
                size("followed prefix", Key.MAX_BYTES, n -> new KeyPrefixes(List.of(bytes("k".repeat(n))))),
                size("followed prefixes", KeyPrefixes.MAX_PREFIXES,
                        n -> new KeyPrefixes(Collections.nCopies(n, bytes("k")))),
                size("prefix of a range", Key.MAX_BYTES, n -> range("k".repeat(n), "", "", 0)),
                size("begin of a range", Key.MAX_BYTES + 1, n -> range("", "k".repeat(n), "", 0)),
                size("delimiter", Key.MAX_BYTES, n -> range("", "", "/".repeat(n), 0)),
                size("buckets", 161, n -> new RoutingReport(CONTACT.id(), Collections.nCopies(n, bucket(0, 0)))),
                size("contacts of a bucket", RoutingReport.MAX_ENTRIES, n -> bucket(n, 0)),
                size("replacements of a bucket", RoutingReport.MAX_ENTRIES, n -> bucket(0, n)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("sizes")
    void nothingIsLongerThanItsBound(String what, int most, IntFunction<?> made) {
        assertThat(made.apply(most)).isNotNull();
        assertThatIllegalArgumentException().isThrownBy(() -> made.apply(most + 1));
    }

    @Test
    void aTombstoneHasNeitherAValueNorAnExpiry() {
        assertThat(new StoredRecord(TOMBSTONE, Body.NONE).body()).isEqualTo(Body.NONE);
        assertThat(new Summary(TOMBSTONE, "", 0).hasValue()).isFalse();
        Body body = new Body("", Bytes.wrap(new byte[1]));
        assertThatIllegalArgumentException().isThrownBy(() -> new StoredRecord(TOMBSTONE, body));
        assertThatIllegalArgumentException().isThrownBy(() -> new Summary(TOMBSTONE, "", 1));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new RecordHeader(BALLOT, VERSION, true, 1, WRITE_HISTORY));
    }

    @Test
    void aContentTypeIsAscii() {
        assertThat(new Body("\u007f", Bytes.EMPTY).contentType()).hasSize(1);
        assertThatIllegalArgumentException().isThrownBy(() -> new Body("\u0080", Bytes.EMPTY));
    }

    /** The computed first position after such a prefix would sort before the prefix. */
    @Test
    void noRangeHasAPrefixOrADelimiterThatNoKeyCanHave() {
        Bytes never = Bytes.wrap(new byte[]{'k', (byte) 0xff});
        assertThat(new KeyRange(Bytes.EMPTY, never, Bytes.EMPTY, 0).from()).isEqualTo(never);
        assertThatIllegalArgumentException().isThrownBy(() -> new KeyRange(never, never, Bytes.EMPTY, 0));
        assertThatIllegalArgumentException().isThrownBy(() -> new KeyRange(Bytes.EMPTY, never, never, 0));
    }

    private static Arguments number(String what, int least, int most, IntFunction<?> made) {
        return arguments(what, least, most, made);
    }

    private static Arguments size(String what, int most, IntFunction<?> made) {
        return arguments(what, most, made);
    }

    private static List<Member> members(int count) {
        return IntStream.range(0, count).mapToObj(i -> new Member(new Id(i, 0, 0), new DiskId(i, 0))).toList();
    }

    private static KeyRange range(String prefix, String from, String delimiter, int foldedFrom) {
        return new KeyRange(bytes(prefix), bytes(from), bytes(delimiter), foldedFrom);
    }

    private static RoutingReport.Bucket bucket(int contacts, int replacements) {
        return new RoutingReport.Bucket("", Collections.nCopies(contacts, CONTACT),
                Collections.nCopies(replacements, CONTACT), Instant.EPOCH);
    }

    private static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(UTF_8));
    }
}
