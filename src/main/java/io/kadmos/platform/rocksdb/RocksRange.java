package io.kadmos.platform.rocksdb;

import java.util.Iterator;
import java.util.NoSuchElementException;
import org.rocksdb.RocksIterator;

import io.kadmos.dht.runtime.Disk.Entry;

/**
 * Iterates over the database from an iterator's current position to its upper bound. Stops early at unreadable data,
 * which the iterator's status reports. Not thread-safe.
 */
final class RocksRange implements Iterator<Entry> {

    private final RocksIterator iterator;
    private boolean isValid;

    RocksRange(RocksIterator iterator) {
        this.iterator = iterator;
        this.isValid = iterator.isValid();
    }

    @Override
    public boolean hasNext() {
        return isValid;
    }

    @Override
    public Entry next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        Entry entry = new Entry(iterator.key(), iterator.value());
        iterator.next();
        isValid = iterator.isValid();
        return entry;
    }
}
