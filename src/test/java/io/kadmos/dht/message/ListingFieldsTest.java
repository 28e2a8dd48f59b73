package io.kadmos.dht.message;

import static io.kadmos.dht.register.coordinator.write.Samples.record;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Request.ListKeys;
import io.kadmos.dht.message.Response.Granted;
import io.kadmos.dht.message.Response.KeysListed;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.KeyEntry;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Summary;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.record.WriteHistory;

/** Each field follows the bytes that an older version reads, and has a tag that lets that version skip it. */
class ListingFieldsTest {

    private static final KeyRange ALL = KeyRange.of("", "");
    private static final Body BODY = new Body("t", Bytes.wrap(new byte[]{'a', 'b'}));
    private static final ListKeys PLAIN = new ListKeys(ALL, 10, 1, 0);

    @Test
    void appendsTheUpperBoundToTheRequest() {
        assertAppends(PLAIN, new ListKeys(ALL.before("ab"), 10, 1, 0), "75 0002 6162");
    }

    @Test
    void appendsTheRequestForBodies() {
        assertAppends(PLAIN, new ListKeys(ALL, 10, 1, 0, true, List.of()), "76 0000");
    }

    @Test
    void appendsTheOmittedNodes() {
        Id node = Id.ofNode("cluster", "node");

        assertAppends(PLAIN, new ListKeys(ALL, 10, 1, 0, false, List.of(node)), "6f 0014" + node.hex());
    }

    @Test
    void appendsThatTheRowsOfAGroupStayInTheCache() {
        assertAppends(new Request.AcceptAll(List.of()), new Request.AcceptAll(List.of(), true), "6b 0000");
    }

    @Test
    void appendsEachPromisedRecordOfAGroupWithTheIndexOfItsRequest() {
        List<Boolean> flags = List.of(true, false);
        RecordHeader header = new RecordHeader(new Ballot(1, 2, 3), new Version(4, 5), false, RecordHeader.NEVER,
                WriteHistory.beginningIn(1));
        String bytes = "00 00000001 %016x %016x %016x %016x %016x 00000001 00".formatted(2, 3, 4, 5, 0);

        assertAppends(new Granted(flags), new Granted(flags, List.of(new PromisedRecord(1, header))),
                "68 0034 0001" + bytes);
        assertThat(decode(hex(new Granted(flags)) + ("68 0034 0002" + bytes).replace(" ", "")))
                .isInstanceOf(Decoded.Malformed.class);
    }

    @Test
    void appendsEachBodyWithTheIndexOfItsRow() {
        assertAppends(listed(null), listed(BODY), "62 000a 0001 01 74 00000002 6162");
    }

    @ParameterizedTest
    @ValueSource(strings = {"62 000a 0002 01 74 00000002 6162", "62 000a 0000 01 74 00000002 6162",
            "62 0009 0001 01 74 00000001 61", "62 0001 00"})
    void rejectsABodyThatDoesNotFitItsRow(String field) {
        assertThat(decode(hex(listed(null)) + field.replace(" ", ""))).isInstanceOf(Decoded.Malformed.class);
    }

    /** A corrupt row and a value. */
    private static KeysListed listed(@Nullable Body body) {
        Summary summary = Summary.of(new StoredRecord(record(1, "").header(), BODY));
        return new KeysListed(null, List.of(new KeyEntry(Key.of("a"), null), new KeyEntry(Key.of("b"), summary, body)),
                null);
    }

    private static void assertAppends(Message plain, Message extended, String field) {
        assertThat(hex(extended)).isEqualTo(hex(plain) + field.replace(" ", ""));
        assertThat(decode(hex(extended))).isEqualTo(new Decoded.Valid(new Envelope(5, 0, 6, extended)));
    }

    private static String hex(Message message) {
        return HexFormat.of().formatHex(new MessageCodec().encode(new Envelope(5, 0, 6, message)));
    }

    private static Decoded decode(String hex) {
        return MessageCodec.decode(ByteBuffer.wrap(HexFormat.of().parseHex(hex)));
    }
}
