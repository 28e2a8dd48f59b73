package io.kadmos.platform.rocksdb;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

import io.kadmos.dht.runtime.Disk.Entry;

/**
 * Reads what is still readable in a range with corrupt blocks. An iterator reads the keys without verifying checksums,
 * and each value is read again with verification; a corrupt value is returned as empty. When the iterator finds no more
 * keys, the scan resumes at the next intact block. Keys in corrupt blocks may be missing or altered. Not thread-safe.
 */
final class SalvagedRange implements Iterator<Entry>, AutoCloseable {

    private static final byte[] CORRUPT = new byte[0];
    /** The bytes of a key by which the next block is searched: more than two neighbouring keys share. */
    private static final int WIDTH = 23;

    private final RocksDB database;
    /** Bypasses the cache: otherwise a verifying read could get an unverified corrupt block from it. */
    private final ReadOptions unverified = new ReadOptions().setVerifyChecksums(false).setFillCache(false);
    private final byte[] to;
    private RocksIterator names;
    /** The scan resumes after this key. */
    private byte[] last;
    private @Nullable Entry next;

    SalvagedRange(RocksDB database, byte[] from, byte[] to) {
        this.database = database;
        this.last = from;
        this.to = to;
        this.names = database.newIterator(unverified);
        names.seek(from);
    }

    @Override
    public boolean hasNext() {
        while (next == null && isWithin()) {
            last = names.key();
            next = read(last).orElse(null);
            names.next();
        }
        return next != null;
    }

    @Override
    public Entry next() {
        if (!hasNext() || next == null) {
            throw new NoSuchElementException();
        }
        Entry entry = next;
        next = null;
        return entry;
    }

    @Override
    public void close() {
        names.close();
        unverified.close();
    }

    private Optional<Entry> read(byte[] key) {
        try {
            return Optional.ofNullable(database.get(key)).map(value -> new Entry(key, value));
        } catch (RocksDBException _) { // reported as an empty value
            return Optional.of(new Entry(key, CORRUPT));
        }
    }

    private boolean isWithin() {
        if (!isNameWithin()) {
            byte[] after = Arrays.copyOf(last, last.length + 1);
            byte[] intact = isReadableAt(after) ? after : nextIntact();
            // An iterator that has hit corruption may no longer find intact data.
            names.close();
            names = database.newIterator(unverified);
            names.seek(intact);
        }
        return isNameWithin();
    }

    /** A corrupt key may appear to be past the end of the range. */
    private boolean isNameWithin() {
        return names.isValid() && Arrays.compareUnsigned(names.key(), to) < 0;
    }

    /** Finds the first readable key after the last key, by exponential and then binary search. */
    private byte[] nextIntact() {
        BigInteger corrupt = new BigInteger(1, Arrays.copyOf(last, WIDTH));
        BigInteger step = BigInteger.ONE;
        while (!isReadableAt(key(corrupt.add(step)))) {
            corrupt = corrupt.add(step);
            step = step.shiftLeft(1);
        }
        BigInteger intact = corrupt.add(step);
        while (intact.subtract(corrupt).bitLength() > 1) {
            BigInteger middle = corrupt.add(intact).shiftRight(1);
            if (isReadableAt(key(middle))) {
                intact = middle;
            } else {
                corrupt = middle;
            }
        }
        return key(intact);
    }

    /** The key for a number, clamped to the end of the range. */
    private byte[] key(BigInteger number) {
        byte[] digits = number.toByteArray();
        byte[] key = new byte[WIDTH];
        int length = Math.min(WIDTH, digits.length);
        System.arraycopy(digits, digits.length - length, key, WIDTH - length, length);
        return number.bitLength() > WIDTH * Byte.SIZE || Arrays.compareUnsigned(key, to) >= 0 ? to : key;
    }

    /** The end of the range counts as readable, so that a search ends there. */
    private boolean isReadableAt(byte[] key) {
        if (Arrays.compareUnsigned(key, to) >= 0) {
            return true;
        }
        try (RocksIterator intact = database.newIterator()) {
            intact.seek(key);
            intact.status();
            return true;
        } catch (RocksDBException _) { // a corrupt block, which the caller skips
            return false;
        }
    }
}
