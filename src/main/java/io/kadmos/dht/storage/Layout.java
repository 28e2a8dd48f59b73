package io.kadmos.dht.storage;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;

/**
 * The keys on the disk. The first byte names the table. The remaining bytes are arranged so that a scan returns entries
 * in the order that the node needs.
 */
final class Layout {

    static final byte BODIES = 'b';

    private static final byte METADATA = 'n';
    private static final byte ROWS = 'r';
    private static final byte DIGESTS = 'd';
    private static final byte EXPIRIES = 'e';
    private static final byte SLOT_STATES = 'c';
    private static final byte WATERMARKS = 'm';
    private static final byte INDEX = 'k';
    private static final byte TRANSACTIONS = 'x';
    private static final int ROW_PREFIX = 1 + Short.BYTES + Id.BYTES;
    private static final int EXPIRY_PREFIX = 1 + Long.BYTES + Short.BYTES;

    private Layout() {}

    /** The key of a node metadata entry. */
    static byte[] metadataKey(String name) {
        byte[] text = name.getBytes(StandardCharsets.US_ASCII);
        return ByteBuffer.allocate(1 + text.length).put(METADATA).put(text).array();
    }

    /** The name of a node metadata entry. */
    static String nameOfMetadata(byte[] factKey) {
        return new String(factKey, 1, factKey.length - 1, StandardCharsets.US_ASCII);
    }

    /** The key range of the node metadata; the end is exclusive. */
    static byte[][] metadata() {
        return new byte[][]{{METADATA}, {METADATA + 1}};
    }

    /** The key of a row: slot, key id, key. */
    static byte[] row(Slot slot, Key key) {
        ByteBuffer buffer = ByteBuffer.allocate(ROW_PREFIX + key.length());
        buffer.put(ROWS).putShort((short) slot.index());
        key.id().writeTo(buffer);
        key.writeTo(buffer);
        return buffer.array();
    }

    /** The key of the value that is stored apart from a row. Only the table differs from the row's key. */
    static byte[] body(byte[] rowKey) {
        byte[] key = rowKey.clone();
        key[0] = BODIES;
        return key;
    }

    /** The key before all rows of a slot. */
    static byte[] firstRow(Slot slot) {
        return ByteBuffer.allocate(3).put(ROWS).putShort((short) slot.index()).array();
    }

    /** The key before the rows of a slot whose key ID is at least this one. */
    static byte[] firstRow(Slot slot, Id from) {
        return ByteBuffer.allocate(ROW_PREFIX).put(firstRow(slot)).put(from.toBytes()).array();
    }

    /** The first key after the rows of a slot. */
    static byte[] endOfRows(Slot slot) {
        return slot.index() == 0xffff
                ? new byte[]{ROWS + 1}
                : ByteBuffer.allocate(3).put(ROWS).putShort((short) (slot.index() + 1)).array();
    }

    /** The slot of a row, slot state or digest key. */
    static Slot slotOf(byte[] tableKey) {
        return new Slot(ByteBuffer.wrap(tableKey).getShort(1) & 0xffff);
    }

    /**
     * The key within a row key.
     *
     * @throws IllegalArgumentException if the bytes are not a row key
     */
    static Key keyOfRow(byte[] rowKey) {
        return keyAfter(rowKey, ROW_PREFIX);
    }

    /** Whether the bytes are a row key, that is, whether the key in them matches the ID in them. */
    static boolean isRow(byte[] rowKey) {
        try {
            return Arrays.equals(rowKey, row(slotOf(rowKey), keyOfRow(rowKey)));
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    /** The key range of all rows; the end is exclusive. */
    static byte[][] rows() {
        return new byte[][]{{ROWS}, {ROWS + 1}};
    }

    /** The index key of a point in key order, whether or not an entry exists there (protocol.md R21). */
    static byte[] indexed(byte[] point) {
        return ByteBuffer.allocate(1 + point.length).put(INDEX).put(point).array();
    }

    static boolean isIndexed(byte[] diskKey) {
        return diskKey.length > 0 && diskKey[0] == INDEX;
    }

    /** The key range of the index; the end is exclusive. */
    static byte[][] index() {
        return new byte[][]{{INDEX}, {INDEX + 1}};
    }

    /** The key of the marker that names the last start that maintained the index. */
    static byte[] indexMark() {
        return metadataKey("index-kept");
    }

    /**
     * The key within an index entry.
     *
     * @throws IllegalArgumentException if the bytes are not an index entry
     */
    static Key keyOfIndexed(byte[] indexKey) {
        return keyAfter(indexKey, 1);
    }

    /** The key of the state of a slot. */
    static byte[] slotState(Slot slot) {
        return ByteBuffer.allocate(3).put(SLOT_STATES).putShort((short) slot.index()).array();
    }

    /** The key range of the slot states; the end is exclusive. */
    static byte[][] slotStates() {
        return new byte[][]{{SLOT_STATES}, {SLOT_STATES + 1}};
    }

    /** The key of the digest of a slot. */
    static byte[] digest(Slot slot) {
        return ByteBuffer.allocate(3).put(DIGESTS).putShort((short) slot.index()).array();
    }

    /** The key range of the digests; the end is exclusive. */
    static byte[][] digests() {
        return new byte[][]{{DIGESTS}, {DIGESTS + 1}};
    }

    /** The key of an expiry entry, which says when the value of a key expires: time, slot, key. */
    static byte[] expiry(long expiresAtMillis, Slot slot, Key key) {
        ByteBuffer buffer = ByteBuffer.allocate(EXPIRY_PREFIX + key.length());
        buffer.put(EXPIRIES).putLong(expiresAtMillis).putShort((short) slot.index());
        key.writeTo(buffer);
        return buffer.array();
    }

    /** The first key after all expiry entries up to and including a time. */
    static byte[] expiriesAfter(long millis) {
        return ByteBuffer.allocate(1 + Long.BYTES).put(EXPIRIES).putLong(millis + 1).array();
    }

    /**
     * The key within an expiry entry.
     *
     * @throws IllegalArgumentException if the bytes are not an expiry entry
     */
    static Key keyOfExpiry(byte[] expiryKey) {
        return keyAfter(expiryKey, EXPIRY_PREFIX);
    }

    /** The slot of an expiry entry. */
    static Slot slotOfExpiry(byte[] expiryKey) {
        return new Slot(ByteBuffer.wrap(expiryKey).getShort(1 + Long.BYTES) & 0xffff);
    }

    /** The time of an expiry entry. */
    static long timeOfExpiry(byte[] expiryKey) {
        return ByteBuffer.wrap(expiryKey).getLong(1);
    }

    /** The key of the entry for a row that belongs to an unfinished transaction: slot, key. */
    static byte[] transactionRow(Slot slot, Key key) {
        ByteBuffer buffer = ByteBuffer.allocate(1 + Short.BYTES + key.length());
        key.writeTo(buffer.put(TRANSACTIONS).putShort((short) slot.index()));
        return buffer.array();
    }

    /** The key range of those entries; the end is exclusive. */
    static byte[][] transactionRows() {
        return new byte[][]{{TRANSACTIONS}, {TRANSACTIONS + 1}};
    }

    /**
     * The key within such an entry.
     *
     * @throws IllegalArgumentException if there is none
     */
    static Key keyOfTransactionRow(byte[] entry) {
        return keyAfter(entry, 1 + Short.BYTES);
    }

    /** The key of another disk's write watermark. */
    static byte[] watermark(Member member) {
        ByteBuffer buffer = ByteBuffer.allocate(1 + Id.BYTES + 2 * Long.BYTES).put(WATERMARKS);
        member.node().writeTo(buffer);
        return buffer.put(MetadataFormat.disk(member.disk())).array();
    }

    /** The key range of the watermarks; the end is exclusive. */
    static byte[][] watermarks() {
        return new byte[][]{{WATERMARKS}, {WATERMARKS + 1}};
    }

    /** The member to which a watermark belongs. */
    static Member memberOf(byte[] markKey) {
        ByteBuffer buffer = ByteBuffer.wrap(markKey, 1, markKey.length - 1);
        return new Member(Id.from(buffer), MetadataFormat.readDisk(buffer));
    }

    /** The smallest key that is greater than this one. */
    static byte[] next(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    private static Key keyAfter(byte[] bytes, int prefix) {
        if (bytes.length <= prefix) {
            throw new IllegalArgumentException("no key behind a prefix of " + prefix + " bytes");
        }
        return Key.ofUtf8(Arrays.copyOfRange(bytes, prefix, bytes.length));
    }
}
