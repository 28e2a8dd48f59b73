package io.kadmos.dht.register;

import java.util.Objects;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.KeyRanges;

/** The keys that a client watches. Immutable. */
public sealed interface WatchedKeys {

    /** A single key, which need not exist. */
    record One(Key key) implements WatchedKeys {

        /** The key is required. */
        public One {
            Objects.requireNonNull(key);
        }
    }

    /** All keys of some ranges, those included that are created later. Delimiters have no meaning. */
    record Many(KeyRanges ranges) implements WatchedKeys {

        /** The ranges are required. */
        public Many {
            Objects.requireNonNull(ranges);
        }
    }
}
