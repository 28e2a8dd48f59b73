package io.kadmos.dht.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Id;

class RecordCodecTest {

    private static final Ballot BALLOT = new Ballot(-1, 5, 6);
    private static final Version VERSION = new Version(7, 8);
    private static final WriteHistory WRITE_HISTORY = WriteHistory.beginningIn(3)
            .push(new AppliedOp(new OpId(1, 2), VERSION, true));

    @Test
    void readsARecordOfExactlyItsDeclaredSize() {
        RecordHeader header = new RecordHeader(BALLOT, VERSION, false, 9, WRITE_HISTORY);
        StoredRecord stored = new StoredRecord(header, new Body("a/b", Bytes.wrap(new byte[]{1, 2, 3})));
        assertThat(RecordCodec.readRecord(written(stored))).isEqualTo(stored);
        StoredRecord encoded = new StoredRecord(header, new Body("a/b", "br", Bytes.wrap(new byte[]{1, 2, 3})));
        assertThat(RecordCodec.readRecord(written(encoded))).isEqualTo(encoded);
    }

    @Test
    void readsTheLongestContentTypeAndEncoding() {
        Body longest = new Body("t".repeat(Body.MAX_CONTENT_TYPE), "e".repeat(Body.MAX_CONTENT_ENCODING), Bytes.EMPTY);
        assertThat(RecordCodec.readBody(ByteBuffer.wrap(written(longest)))).isEqualTo(longest);
        assertThatThrownBy(() -> new Body("a/b", "e".repeat(Body.MAX_CONTENT_ENCODING + 1), Bytes.EMPTY))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Body("a/b\u001fbr", Bytes.EMPTY)).isInstanceOf(IllegalArgumentException.class);
    }

    /** Data directories and nodes of older versions use these bytes. */
    @Test
    void writesABodyWithoutAContentEncodingAsAnOlderRelease() {
        assertThat(HexFormat.of().formatHex(written(new Body("a/b", Bytes.wrap(new byte[]{1, 2})))))
                .isEqualTo("03612f62" + "00000002" + "0102");
    }

    /** Older versions read n ≤ 127 US-ASCII characters and preserve them without interpreting them. */
    @Test
    void anOlderReleasePreservesAContentEncoding() {
        byte[] written = written(new Body("a/b", "gzip", Bytes.wrap(new byte[]{1, 2})));
        assertThat(HexFormat.of().formatHex(written)).isEqualTo("08612f621f677a6970" + "00000002" + "0102");
        ByteBuffer bytes = ByteBuffer.wrap(written);
        byte[] contentType = new byte[bytes.get()];
        bytes.get(contentType);
        assertThat(contentType).hasSizeLessThanOrEqualTo(127).containsOnly('a', '/', 'b', 0x1f, 'g', 'z', 'i', 'p');
        assertThat(bytes.getInt()).isEqualTo(2);
    }

    @Test
    void spendsNoBodyOnATombstone() {
        StoredRecord tombstone = new StoredRecord(
                new RecordHeader(BALLOT, VERSION, true, RecordHeader.NEVER, WRITE_HISTORY),
                Body.NONE);
        assertThat(RecordCodec.size(tombstone)).isEqualTo(RecordCodec.size(tombstone.header()));
        assertThat(RecordCodec.readRecord(written(tombstone))).isEqualTo(tombstone);
    }

    @Test
    void readsConfigurationsAndBootstrapRecordsOfExactlyTheSizeTheyReported() {
        List<Member> members = List.of(new Member(new Id(1, 2, 3), new DiskId(4, 5)));
        Configuration configuration = new Configuration(6, members);
        ByteBuffer buffer = ByteBuffer.allocate(ConfigurationCodec.size(configuration));
        ConfigurationCodec.write(configuration, buffer);
        assertThat(buffer.hasRemaining()).isFalse();
        assertThat(ConfigurationCodec.readConfiguration(buffer.flip())).isEqualTo(configuration);

        BootstrapRecord bootstrapRecord = new BootstrapRecord(members, 3, SlotSpace.DEFAULT);
        buffer = ByteBuffer.allocate(ConfigurationCodec.size(bootstrapRecord));
        ConfigurationCodec.write(bootstrapRecord, buffer);
        assertThat(buffer.hasRemaining()).isFalse();
        assertThat(ConfigurationCodec.readBootstrapRecord(buffer.flip())).isEqualTo(bootstrapRecord);
    }

    @Test
    void refusesALabelThatNoBodyIsWrittenWith() {
        byte[] emptyEncoding = {2, 'a', 0x1f, 0, 0, 0, 0};
        byte[] twoEncodings = {5, 'a', 0x1f, 'b', 0x1f, 'c', 0, 0, 0, 0};
        for (byte[] bytes : List.of(emptyEncoding, twoEncodings)) {
            assertThatThrownBy(() -> RecordCodec.readBody(ByteBuffer.wrap(bytes)))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    /** A later release may give the flag a meaning that this version must not silently drop. */
    @Test
    void refusesARecordWithAFlagThatItDoesNotKnow() {
        ByteBuffer written = written(
                new StoredRecord(new RecordHeader(BALLOT, VERSION, false, 9, WRITE_HISTORY), Body.NONE));
        written.put(0, (byte) (written.get(0) | 16));
        assertThatThrownBy(() -> RecordCodec.readRecord(written)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void rejectsIncorrectLengths() {
        assertThatThrownBy(() -> RecordCodec.readBody(ByteBuffer.wrap(new byte[]{0, 0x7f, -1, -1, -1})))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> RecordCodec.readBody(ByteBuffer.wrap(new byte[]{0, 0, 0, 0, 2, 1})))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> RecordCodec.readBallot(ByteBuffer.allocate(RecordCodec.BALLOT_BYTES - 1)))
                .isInstanceOf(BufferUnderflowException.class);
    }

    @Test
    void readsHowManyWritesARoundHasMade() {
        WriteHistory batched = WRITE_HISTORY.push(new AppliedOp(new OpId(3, 4), VERSION, false, AppliedOp.MAX_WRITES));
        StoredRecord stored = new StoredRecord(new RecordHeader(BALLOT, VERSION, false, 9, batched), Body.NONE);
        assertThat(RecordCodec.readRecord(written(stored))).isEqualTo(stored);
    }

    @Test
    void readsAnEncodingWithoutAContentType() {
        Body untyped = new Body("", "br", Bytes.EMPTY);
        assertThat(RecordCodec.readBody(ByteBuffer.wrap(written(untyped)))).isEqualTo(untyped);
    }

    private static byte[] written(Body body) {
        byte[] bytes = new byte[RecordCodec.size(body)];
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        RecordCodec.write(body, buffer);
        assertThat(buffer.hasRemaining()).isFalse();
        return bytes;
    }

    private static ByteBuffer written(StoredRecord stored) {
        ByteBuffer buffer = ByteBuffer.allocate(RecordCodec.size(stored));
        RecordCodec.write(stored, buffer);
        assertThat(buffer.hasRemaining()).isFalse();
        return buffer.flip();
    }
}
