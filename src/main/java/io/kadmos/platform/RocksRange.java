package io.kadmos.platform;

import java.util.Iterator;
import java.util.NoSuchElementException;
import org.rocksdb.RocksIterator;

import io.kadmos.dht.runtime.Disk.Entry;

/**
 * The entries of the database from where an iterator stands up to its upper bound. It ends early where the database
 * cannot be read: the iterator's status tells. One thread at a time.
 */
final class RocksRange implements Iterator<Entry> {

    private final RocksIterator iterator;

    RocksRange(RocksIterator iterator) {
        this.iterator = iterator;
    }

    @Override
    public boolean hasNext() {
        return iterator.isValid();
    }

    @Override
    public Entry next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        Entry entry = new Entry(iterator.key(), iterator.value());
        iterator.next();
        return entry;
    }
}
