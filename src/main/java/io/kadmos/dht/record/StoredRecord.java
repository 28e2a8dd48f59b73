package io.kadmos.dht.record;

import java.util.Objects;

/** What a replica stores for a key: the register state (the record header) and its body. */
public record StoredRecord(RecordHeader header, Body body) {

    /** A tombstone has no body. */
    public StoredRecord {
        Objects.requireNonNull(header);
        if (header.tombstone() && !body.equals(Body.NONE)) {
            throw new IllegalArgumentException("a tombstone must not have a body: " + body.value());
        }
    }

    /** The ballot at which a replica accepted the record. */
    public Ballot accepted() {
        return header.accepted();
    }

    /** The same record, accepted at another ballot. */
    public StoredRecord at(Ballot ballot) {
        return new StoredRecord(header.at(ballot), body);
    }
}
