package io.kadmos.platform.rocksdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.rocksdb.AbstractWalFilter;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WalProcessingOption;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks, before a database is opened, that its recovery will not drop acknowledged writes.
 *
 * <p>
 * RocksDB replays its write-ahead log up to the first unreadable record. That is correct for a write torn by a crash,
 * which was never acknowledged, but a flipped bit in an older record looks the same. Two kinds of evidence distinguish
 * the cases. {@link SyncedPosition} gives the last acknowledged write sequence number. And an intact batch later in the
 * log proves that all earlier entries were durable, because batches are written one at a time.
 *
 * <p>
 * RocksDB also ignores an unreadable end of its manifest. If that end named a table, the table's entries are lost,
 * which shows as a gap between the known tables and the write-ahead log.
 *
 * <p>
 * The check opens the database read-only, so a refused start leaves the files unchanged. Blocks.
 */
final class LogCheck {

    private static final Logger LOG = LoggerFactory.getLogger(LogCheck.class);

    private final Path database;
    private final Options options;

    /** @param options the options with which the database will be opened */
    LogCheck(Path database, Options options) {
        this.database = database;
        this.options = options;
    }

    /** Describes the acknowledged writes that opening the database would lose; empty if there are none. */
    Optional<String> findLoss() throws IOException, RocksDBException {
        if (!Files.exists(database.resolve("CURRENT"))) {
            return Optional.empty();
        }
        long recoverable = editsAfterReplay(options);
        LogScan log = LogScan.of(files("\\d+\\.log"));
        long acknowledged = Math.max(SyncedPosition.read(database), log.editsBeforeLastBatch());
        boolean isManifestCut = LogScan.of(files("MANIFEST-\\d+")).unreadableBytes() > 0;
        if (isManifestCut && (recoverable < acknowledged || editsInTables() < log.editsBeforeFirstBatch())) {
            return Optional.of("its MANIFEST file is corrupt, and acknowledged writes cannot be recovered");
        }
        if (recoverable < acknowledged) {
            return Optional.of("its write-ahead log is corrupt or truncated: only " + recoverable + " of "
                    + acknowledged + " durable storage records can be recovered");
        }
        if (log.unreadableBytes() > 0) {
            LOG.info("dropping an incomplete write of {} bytes at the end of the write-ahead log",
                    log.unreadableBytes());
        }
        return Optional.empty();
    }

    private long editsAfterReplay(Options with) throws RocksDBException {
        try (RocksDB readOnly = RocksDB.openReadOnly(with, database.toString())) {
            return readOnly.getLatestSequenceNumber();
        }
    }

    private long editsInTables() throws RocksDBException {
        try (NoReplay filter = new NoReplay(); Options withoutLog = new Options(options)) {
            return editsAfterReplay(withoutLog.setWalFilter(filter));
        }
    }

    private List<Path> files(String pattern) throws IOException {
        try (Stream<Path> all = Files.list(database)) {
            return all.filter(file -> file.getFileName().toString().matches(pattern)).toList();
        }
    }

    /** Makes RocksDB ignore its write-ahead log. */
    private static final class NoReplay extends AbstractWalFilter {

        @Override
        public void columnFamilyLogNumberMap(Map<Integer, Long> logNumbers, Map<String, Integer> ids) {
            // The database has one column family.
        }

        @Override
        public LogRecordFoundResult logRecordFound(long logNumber, String file, WriteBatch batch, WriteBatch changed) {
            return new LogRecordFoundResult(WalProcessingOption.STOP_REPLAY, false);
        }

        @Override
        public String name() {
            return "NoReplay";
        }
    }
}
