package io.kadmos.dht.storage;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.UploadId;
import io.kadmos.dht.runtime.Disk;
import io.kadmos.dht.runtime.Disk.Bounds;
import io.kadmos.dht.runtime.Disk.Edit;
import io.kadmos.dht.runtime.Disk.Entry;
import io.kadmos.dht.runtime.Disk.Scanned;

/**
 * An index of this node's upload records and chunks by upload ID, for the collector (protocol.md L5). An entry's key is
 * {@code u} followed by the row's key, and its value is the length of the row's value as a u32. It is updated in the
 * same batch as the row. Tombstones have no entry. An unreadable range ends a scan, and other members then collect what
 * it hides. Event loop only.
 */
public final class UploadIndex {

    private static final byte TABLE = 'u';
    private static final int PAGE = 512;
    /** Sorts after every hexadecimal digit. */
    private static final String AFTER_CHUNKS = "~";

    private final Disk disk;

    UploadIndex(Disk disk) {
        this.disk = disk;
    }

    /** A chunk that this node holds, and its size on the disk. */
    public record Chunk(Key key, int bytes) {}

    /** The index update for a change of a row; empty for other keys. */
    static Optional<Edit> edit(Key key, @Nullable StoredRecord after) {
        if (!key.isOfUpload()) {
            return Optional.empty();
        }
        return Optional.of(new Edit(entry(key.text()), after == null || after.header().tombstone()
                ? null
                : ByteBuffer.allocate(Integer.BYTES).putInt(after.body().value().length()).array()));
    }

    /** The upload that may become garbage when a row accepts a record. The row must still have its previous state. */
    static Optional<UploadId> changedBy(Row row, StoredRecord after) {
        if (row.key().isOfUpload()) {
            return row.key().isChunk() ? Optional.empty() : UploadId.of(row.key());
        }
        StoredRecord before = row.recordOrNull();
        return before == null || before.header().version().equals(after.header().version())
                ? Optional.empty()
                : Manifest.of(before.body()).map(Manifest::upload);
    }

    /** The next few uploads after the given one, or the very first ones; empty at the end of the index. */
    public void next(@Nullable UploadId after, Consumer<List<UploadId>> found) {
        scan(after == null ? new byte[]{TABLE} : end(after), new byte[]{TABLE + 1}, PAGE, entries -> found
                .accept(entries.stream().flatMap(entry -> UploadId.of(keyOf(entry)).stream()).distinct().toList()));
    }

    /** Lists up to {@code limit} chunks of an upload. */
    public void chunks(UploadId upload, int limit, Consumer<List<Chunk>> listed) {
        byte[] from = Layout.next(entry(upload.recordKey().text()));
        scan(from, end(upload), limit, entries -> listed.accept(entries.stream()
                .map(entry -> new Chunk(keyOf(entry), ByteBuffer.wrap(entry.value()).getInt())).toList()));
    }

    private void scan(byte[] from, byte[] to, int limit, Consumer<List<Entry>> listed) {
        disk.scan(from, to, Bounds.of(limit),
                scanned -> listed.accept(scanned instanceof Scanned.Entries(var entries, _) ? entries : List.of()));
    }

    private static byte[] end(UploadId upload) {
        return entry(upload.recordKey().text() + AFTER_CHUNKS);
    }

    private static byte[] entry(String key) {
        return ((char) TABLE + key).getBytes(StandardCharsets.US_ASCII);
    }

    private static Key keyOf(Entry entry) {
        return Key.ofUtf8(Arrays.copyOfRange(entry.key(), 1, entry.key().length));
    }
}
