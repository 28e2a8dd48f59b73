package io.kadmos.platform.rocksdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.Holder;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.runtime.Disk.Bounds;
import io.kadmos.dht.runtime.Disk.Edit;
import io.kadmos.dht.runtime.Disk.Reading;
import io.kadmos.dht.runtime.Disk.Scanned;
import io.kadmos.dht.storage.BodyTable;
import io.kadmos.dht.storage.StorageException;

/**
 * A RocksDB database and its native objects, which take about 48 MiB of native memory in addition to the cache.
 * Callable from several threads, but not after {@link #close}. Blocks.
 *
 * <p>
 * A crash can leave an incomplete record at the end of the log. That record was never acknowledged and is dropped.
 * {@link LogCheck} rejects any other corruption of the log. A corrupt table is never mistaken for absent keys.
 */
final class RocksStore implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RocksStore.class);
    /** One memtable accepts writes while another is being flushed. */
    private static final long MEMTABLE_BYTES = 8 << 20;
    private static final int MEMTABLES = 2;
    /** The fraction of a memtable used for a Bloom filter, which lets most reads skip searching it. */
    private static final double MEMTABLE_FILTER_SHARE = 0.01;
    /** About one needless read of a table in a hundred lookups of absent keys. */
    private static final double FILTER_BITS_PER_KEY = 10;
    /** Limits the memory for open tables. Far above the number of tables that accumulate before compaction. */
    private static final int MAX_OPEN_FILES = 256;
    /** The part of the cache for indexes, filters and blocks that were read twice, which a scan does not evict. */
    private static final double PROTECTED_CACHE_SHARE = 0.9;
    private static final int AUTOMATIC_SHARDS = -1;
    private static final long LOG_FILE_BYTES = 1 << 20;
    private static final int LOG_FILES = 2;
    /**
     * A start replays the MANIFEST, and needs memory for every blob file that it has ever listed. At this size, RocksDB
     * begins a new one with only the live files. Its default is 1 GiB.
     */
    static final long MANIFEST_BYTES = 1 << 20;
    private static final int ENTRY_OVERHEAD_BYTES = 16;
    /** The write-ahead log of the memtables, plus one memtable being flushed. */
    static final long LOG_BYTES = (MEMTABLES + 1) * MEMTABLE_BYTES;
    /** A small volume gets small tables, so that compaction needs little free space. */
    private static final long TABLES_OF_A_VOLUME = 64;
    private static final long MIN_TABLE_BYTES = 2 << 20;
    private static final long MAX_TABLE_BYTES = 64 << 20;

    /** Each compaction of flushed tables rewrites the whole first level, which must therefore be about their size. */
    private static final long FIRST_LEVEL_BYTES = 4 * MEMTABLE_BYTES;

    /** Small tables let compaction skip unchanged ranges. On a large volume they double in size with each level. */
    private static final long FIRST_TABLE_BYTES = 16 << 20;
    /** A table and what it overlaps in the next level, which is ten times as large. */
    private static final long MERGED_TABLES = 12;
    /** Above the size of a row with an inline value, so that listing rows reads no blobs. */
    private static final int MIN_BLOB_BYTES = BodyTable.INLINE_BYTES + 1024;
    private static final String TROUBLE = "; the data may be intact: check that the volume works, is writable and has"
            + " free space, then restart the node";
    /** An operator creates this file to start once with a log that has lost acknowledged writes. */
    private static final String LOSS_CONSENT = "ACCEPT-DATA-LOSS";
    private static final Duration MEASURE_INTERVAL = Duration.ofSeconds(1);
    private static final Pattern LOG_NOT_CREATED = Pattern.compile("While open a file for appending: .*\\d\\.log: ");

    /** Recently read blocks, with the indexes and filters of the tables, so that those are bounded as well. */
    private final LRUCache blockCache;
    private final BloomFilter filter = new BloomFilter(FILTER_BITS_PER_KEY);
    private final Options options;
    private final WriteOptions writing;
    private final ReadOptions fromMemory = new ReadOptions().setReadTier(ReadTier.BLOCK_CACHE_TIER);
    private final ReadOptions fromDisk = new ReadOptions();
    private final RocksDB database;
    private final SyncedPosition synced;
    /** RocksDB's latest sequence number, which counts batch entries. */
    private volatile long durableEdits;
    private volatile long bytes;
    private volatile long measuredNanos;
    /** The table size for which the volume has space during a compaction. */
    private final long tableBytes;
    private final CorruptTables corruption;
    private final BlobCollector blobs;
    private final IndexCompaction index;
    private boolean usesBlobs;
    private volatile long blobBytes;
    private volatile long tablesBytes;
    private final boolean canCompact;

    private RocksStore(Path path, boolean sync, long cacheBytes) throws RocksDBException, IOException {
        Files.createDirectories(path);
        tableBytes = Math.clamp(Files.getFileStore(path).getTotalSpace() / TABLES_OF_A_VOLUME, MIN_TABLE_BYTES,
                MAX_TABLE_BYTES);
        blockCache = new LRUCache(cacheBytes, AUTOMATIC_SHARDS, false, PROTECTED_CACHE_SHARE);
        corruption = new CorruptTables(path);
        canCompact = !corruption.check();
        options = options().setDisableAutoCompactions(!canCompact);
        writing = new WriteOptions().setSync(sync);
        Path consent = path.toAbsolutePath().normalize().resolve(LOSS_CONSENT);
        new LogCheck(path, options).findLoss().ifPresent(loss -> refuseWithoutConsent(path, loss, consent));
        database = RocksDB.open(options, path.toString());
        durableEdits = database.getLatestSequenceNumber();
        synced = SyncedPosition.open(path, durableEdits);
        blobs = new BlobCollector(database, options, path);
        index = new IndexCompaction(database, blobs.compactionOptions());
        Files.deleteIfExists(consent);
        measure();
    }

    private static void refuseWithoutConsent(Path path, String loss, Path consent) {
        if (!Files.exists(consent)) {
            throw new StorageException(cannotOpen(path, loss) + "; if other nodes hold the data and are ready, empty"
                    + " the data directory and start this node again; if this is the only node, restore a backup, or"
                    + " create the empty file " + consent + " to start without the lost writes");
        }
        LOG.error("starting without acknowledged writes because {} exists: {}", consent, loss);
    }

    /**
     * Opens the database, which is created if there is none.
     *
     * @throws StorageException if it cannot be trusted
     */
    static RocksStore open(Path path, boolean sync, long cacheBytes) {
        RocksDB.loadLibrary();
        try {
            return new RocksStore(path, sync, cacheBytes);
        } catch (RocksDBException e) {
            throw new StorageException(
                    cannotOpen(path, describe(e)) + (isCorruption(e) ? StorageException.WHEN_CORRUPT : TROUBLE));
        } catch (IOException e) {
            throw new StorageException(cannotOpen(path, e.toString()) + TROUBLE);
        }
    }

    private static String cannotOpen(Path path, String why) {
        return "the database in " + path.toAbsolutePath().normalize() + " cannot be opened: " + why;
    }

    /** Whether the error is file corruption rather than a problem with the volume. */
    private static boolean isCorruption(RocksDBException e) {
        return e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption;
    }

    /**
     * Whether a write failed only because the volume is full, and RocksDB resumes automatically when space is freed. It
     * never resumes after it has failed to create a write-ahead log. Only a restart helps then.
     */
    static boolean isOutOfSpace(RocksDBException e) {
        return e.getStatus() != null && e.getStatus().getSubCode() == Status.SubCode.NoSpace
                && !LOG_NOT_CREATED.matcher(String.valueOf(e.getMessage())).find();
    }

    /**
     * Moves large values to blob files from now on, so that compaction does not rewrite them. Older versions neither
     * measure nor collect blob files, so the directory's format must have been raised. Writer thread only.
     */
    void useBlobFiles() {
        if (usesBlobs) {
            return;
        }
        usesBlobs = true;
        try {
            database.setOptions(MutableColumnFamilyOptions.builder().setEnableBlobFiles(true).build());
        } catch (RocksDBException e) { // the option is in effect even if RocksDB could not write its options file
            LOG.warn("cannot record that the database uses blob files: {}", describe(e));
        }
    }

    /** The collector of the blob files. */
    BlobCollector blobs() {
        return blobs;
    }

    IndexCompaction indexCompaction() {
        return index;
    }

    /** Applies batches in their order, all in one write; once it returns they are as durable as the settings ask. */
    void commit(List<List<Edit>> batches) throws RocksDBException {
        long replacedBytes = 0;
        try (WriteBatch all = new WriteBatch(size(batches))) {
            for (List<Edit> batch : batches) {
                for (Edit edit : batch) {
                    add(all, edit);
                    index.count(edit);
                    replacedBytes += edit.replacedBytes();
                }
            }
            database.write(writing, all);
        } catch (RocksDBException e) {
            if (isCorruption(e)) {
                corruption.mark();
            }
            throw e;
        }
        durableEdits = database.getLatestSequenceNumber();
        blobs.replaced(replacedBytes);
        if (writing.sync()) {
            synced.advance(durableEdits);
        }
        if (System.nanoTime() - measuredNanos > MEASURE_INTERVAL.toNanos()) {
            measure();
        }
    }

    /** Makes all commits durable, even if the settings do not ask for that. */
    void sync() throws RocksDBException {
        if (!writing.sync()) {
            database.syncWal();
        }
    }

    /** At least the size of the encoded batch, which would otherwise be copied whenever it grows. */
    private static int size(List<List<Edit>> batches) {
        int bytes = ENTRY_OVERHEAD_BYTES;
        for (List<Edit> batch : batches) {
            for (Edit edit : batch) {
                bytes += ENTRY_OVERHEAD_BYTES + edit.key().length + (edit.value() == null ? 0 : edit.value().length);
            }
        }
        return bytes;
    }

    /** The write sequence number: the total number of batch entries written. */
    long durableEdits() {
        return durableEdits;
    }

    /** Roughly how many bytes the tables, memtables and blob files take. */
    long bytes() {
        return bytes;
    }

    /**
     * The free space that the database needs for its log, memtable flushes and compaction, which writes new tables
     * before it deletes the old ones.
     */
    long workingBytes() {
        return LOG_BYTES + Math.min(tablesBytes, MERGED_TABLES * tableBytes + LOG_BYTES);
    }

    /** The size of the tables, without blob files. */
    long tablesBytes() {
        return tablesBytes;
    }

    boolean hasBlobs() {
        return blobBytes > 0;
    }

    /** False for a database with {@link CorruptTables}. */
    boolean canCompact() {
        return canCompact;
    }

    /** Determines the sizes of the database again. */
    void measure() throws RocksDBException {
        blobBytes = database.getLongProperty("rocksdb.total-blob-file-size");
        tablesBytes = database.getLongProperty("rocksdb.total-sst-files-size");
        bytes = blobBytes + tablesBytes + database.getLongProperty("rocksdb.cur-size-all-mem-tables");
        measuredNanos = System.nanoTime();
    }

    /**
     * Reads a key from memory only; empty if the disk must be read. RocksDB's get signals that case with an exception,
     * which costs more than the lookup. keyMayExist does not throw, but it reports a corrupt block as absent (so get
     * confirms absence) and an uncached index as an empty value (so the disk confirms that). The entry of a value in
     * {@link ValueFiles} is empty too.
     */
    Optional<Reading> readFromMemory(byte[] key) {
        Holder<byte[]> value = new Holder<>();
        if (database.keyMayExist(fromMemory, key, value)) {
            return Optional.ofNullable(value.getValue()).filter(bytes -> bytes.length > 0).map(Reading.Found::new);
        }
        try {
            return Optional.of(reading(database.get(fromMemory, key)));
        } catch (RocksDBException e) {
            return isIncomplete(e) ? Optional.empty() : Optional.of(unreadable(e));
        }
    }

    /** Reads a value, from the disk if need be. */
    Reading read(byte[] key) {
        return read(fromDisk, key);
    }

    /** Reads a value as it was when a snapshot was taken. */
    Reading read(Snapshot snapshot, byte[] key) {
        try (ReadOptions asItWas = new ReadOptions().setSnapshot(snapshot)) {
            return read(asItWas, key);
        }
    }

    private Reading read(ReadOptions how, byte[] key) {
        try {
            return reading(database.get(how, key));
        } catch (RocksDBException e) {
            return unreadable(e);
        }
    }

    /** Fixes the committed contents. Compaction keeps them until the caller passes the snapshot to {@link #release}. */
    Snapshot snapshot() {
        return database.getSnapshot();
    }

    void release(Snapshot snapshot) {
        database.releaseSnapshot(snapshot);
    }

    /**
     * Reads several values. RocksDB's Java multiGet reports a corrupt block as an absent key, so
     * every key that it does not find is read again individually.
     */
    List<Reading> readAll(List<byte[]> keys) {
        List<byte[]> values = multiGet(keys);
        List<Reading> readings = new ArrayList<>(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            byte[] value = values.isEmpty() ? null : values.get(i);
            readings.add(value == null ? read(keys.get(i)) : new Reading.Found(value));
        }
        return readings;
    }

    /** Null for each value that is absent or unreadable; no values at all if that is not known. */
    private List<byte[]> multiGet(List<byte[]> keys) {
        try {
            return keys.isEmpty() ? List.of() : database.multiGetAsList(fromDisk, keys);
        } catch (RocksDBException _) { // it does not say which of them
            return List.of();
        }
    }

    /**
     * Fixes the current state of a range, with some edits applied to it. Does not read the disk. The result reads the
     * entries in order, and must be called exactly once.
     */
    Supplier<Scanned> prepareScan(byte[] from, byte[] to, Bounds bounds, List<Edit> edits) {
        Snapshot snapshot = snapshot();
        return () -> {
            try {
                return scan(snapshot, from, to, bounds, edits);
            } finally {
                release(snapshot);
            }
        };
    }

    /** Reads the entries of a range in a snapshot, with some edits applied to them. */
    Scanned scan(Snapshot snapshot, byte[] from, byte[] to, Bounds bounds, List<Edit> edits) {
        // Without the upper bound, RocksDB would scan all later deleted keys.
        try (Slice end = new Slice(to);
                ReadOptions upToTheEnd = new ReadOptions().setIterateUpperBound(end).setSnapshot(snapshot);
                RocksIterator iterator = database.newIterator(upToTheEnd)) {
            iterator.seek(from);
            RocksRange range = new RocksRange(iterator);
            Scanned scanned = Scanned.Entries.within(bounds, edits.isEmpty() ? range : new OverlaidRange(range, edits));
            iterator.status();
            return scanned;
        } catch (RocksDBException e) {
            return new Scanned.Unreadable(describe(e));
        }
    }

    /** Reads what is still readable in a range with corrupt blocks; see {@link SalvagedRange}. */
    Scanned salvage(byte[] from, byte[] to, Bounds bounds) {
        try (SalvagedRange range = new SalvagedRange(database, from, to)) {
            return Scanned.Entries.within(bounds, range);
        }
    }

    @Override
    public void close() {
        blobs.close();
        database.close();
        synced.close();
        fromDisk.close();
        fromMemory.close();
        writing.close();
        options.close();
        filter.close();
        blockCache.close();
    }

    /** One line that says what RocksDB found. */
    static String describe(RocksDBException e) {
        String kind = e.getStatus() == null ? "" : e.getStatus().getCode() + ": ";
        return kind + String.valueOf(e.getMessage()).replace('\n', ' ');
    }

    /**
     * Partitions each table's index and filter into blocks. Unpartitioned, those of a table with a few hundred thousand
     * rows would exceed a cache shard and never be cached, so every read would load them again.
     */
    private Options options() {
        var tables = new BlockBasedTableConfig()
                .setBlockCache(blockCache)
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setPinL0FilterAndIndexBlocksInCache(true)
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setFilterPolicy(filter);
        return new Options()
                .setCreateIfMissing(true)
                .setParanoidChecks(true)
                .setAllowFAllocate(false) // or the first byte of each log would take 9 MiB of the free space
                .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery)
                .setWriteBufferSize(MEMTABLE_BYTES)
                .setMaxWriteBufferNumber(MEMTABLES)
                .setMemtablePrefixBloomSizeRatio(MEMTABLE_FILTER_SHARE)
                .setMemtableWholeKeyFiltering(true)
                .setMaxOpenFiles(MAX_OPEN_FILES)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setMinBlobSize(MIN_BLOB_BYTES)
                .setBlobFileSize(Math.min(tableBytes, 2 * MEMTABLE_BYTES))
                .setBlobCompressionType(CompressionType.LZ4_COMPRESSION)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxManifestFileSize(MANIFEST_BYTES)
                .setMaxLogFileSize(LOG_FILE_BYTES)
                .setKeepLogFileNum(LOG_FILES)
                .setTargetFileSizeBase(Math.min(tableBytes, FIRST_TABLE_BYTES))
                .setTargetFileSizeMultiplier(tableBytes == MAX_TABLE_BYTES ? 2 : 1)
                .setMaxBytesForLevelBase(Math.min(4 * tableBytes, FIRST_LEVEL_BYTES))
                .setTableFormatConfig(tables);
    }

    private static void add(WriteBatch all, Edit edit) throws RocksDBException {
        byte[] value = edit.value();
        if (value == null) {
            all.delete(edit.key());
        } else {
            all.put(edit.key(), value);
        }
    }

    private static Reading reading(byte @Nullable [] value) {
        return value == null ? new Reading.Absent() : new Reading.Found(value);
    }

    private static Reading unreadable(RocksDBException e) {
        String reason = describe(e);
        return new Reading.Unreadable(reason, reason.contains("While open a file") && !reason.contains("No such file"));
    }

    private static boolean isIncomplete(RocksDBException e) {
        return e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete;
    }
}
