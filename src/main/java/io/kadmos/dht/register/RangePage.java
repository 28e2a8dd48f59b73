package io.kadmos.dht.register;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.Summary;
import io.kadmos.dht.record.Version;

/**
 * The beginning of a range of keys, in the order of their bytes. A key that had a value from the beginning of the
 * listing to its end is there; one that had none in all that time is not (protocol.md R21). Immutable, safe on any
 * thread.
 *
 * @param next the key or folder behind which the rest of the range begins; it need not exist. Null if there is no rest
 */
public record RangePage(List<Entry> entries, @Nullable String next) implements RangeOutcome {

    private static final int BYTES_OF_ENTRY = 512;
    private static final int BYTES_OF_CHARACTER = 4;

    /** Copies the entries. */
    public RangePage {
        entries = List.copyOf(entries);
    }

    /** About how much memory the page takes, together with the answer that is made of it. */
    public int footprintBytes() {
        return entries.stream().mapToInt(entry -> BYTES_OF_ENTRY + BYTES_OF_CHARACTER * entry.name().length()).sum();
    }

    /** A key or a folder. */
    public sealed interface Entry {

        /** The key, or what all keys of the folder begin with, delimiter included. */
        String name();
    }

    /**
     * A key with a value.
     *
     * @param bytes the length of the value
     * @param expiresAt when the value expires; null if it does not
     */
    public record Found(Key key, Version version, String contentType, int bytes,
            @Nullable Instant expiresAt) implements Entry {

        /** The key with the value of a record, which must have one. */
        public static Found of(Key key, Summary summary) {
            long end = summary.header().expiresAtMillis();
            return new Found(key, summary.header().version(), summary.contentType(), summary.bytes(),
                    end == RecordHeader.NEVER ? null : Instant.ofEpochMilli(end));
        }

        /** Only the expiry may be null. */
        public Found {
            Objects.requireNonNull(key);
            Objects.requireNonNull(version);
            Objects.requireNonNull(contentType);
        }

        @Override
        public String name() {
            return key.text();
        }
    }

    /** A folder in which there is a key with a value. */
    public record Folder(String name) implements Entry {}
}
