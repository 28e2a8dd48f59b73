package io.kadmos.dht.storage;

import java.util.Optional;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Summary;

/** An intact entry of the row table. It is enough for every listing, even if its value is in the body table. */
sealed interface StoredRow {

    RecordHeader header();

    Summary summary();

    /** A row that contains its whole record. */
    record Inline(StoredRecord record) implements StoredRow {

        @Override
        public RecordHeader header() {
            return record.header();
        }

        @Override
        public Summary summary() {
            return Summary.of(record);
        }
    }

    /**
     * A row whose value is in the body table.
     *
     * @param withoutValue the record with an empty value
     * @param valueChecksum the CRC-32C of the value, which also ties the value to this row
     */
    record Separate(StoredRecord withoutValue, int valueBytes, int valueChecksum) implements StoredRow {

        public Separate {
            if (withoutValue.header().tombstone() || valueBytes < 0 || valueBytes > Body.MAX_VALUE_BYTES) {
                throw new IllegalArgumentException("invalid length of a separate value: " + valueBytes);
            }
        }

        @Override
        public RecordHeader header() {
            return withoutValue.header();
        }

        @Override
        public Summary summary() {
            Summary empty = Summary.of(withoutValue);
            return new Summary(empty.header(), empty.contentType(), valueBytes);
        }

        /** The whole record, which shares the array; empty if the bytes are not this row's value. */
        Optional<StoredRecord> with(byte[] value) {
            if (value.length != valueBytes || Checksum.of(value) != valueChecksum) {
                return Optional.empty();
            }
            Body labels = withoutValue.body();
            return Optional.of(new StoredRecord(header(),
                    new Body(labels.contentType(), labels.contentEncoding(), Bytes.wrap(value))));
        }
    }
}
