package io.kadmos.dht.record;

import java.util.BitSet;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * An immutable set of a slot's segments. A segment is one of 4,096 equal, consecutive parts of the slot's IDs
 * (protocol.md T14).
 */
public record Segments(BitSet bits) {

    /** The bits of an ID that select its segment. They follow those that select its slot. */
    public static final int BITS = 12;
    /** The number of segments of a slot. */
    public static final int COUNT = 1 << BITS;
    /** The whole slot. */
    public static final Segments ALL = matching(_ -> true);

    /** Copies the bits and checks their range. */
    public Segments {
        if (bits.length() > COUNT) {
            throw new IllegalArgumentException("a segment must be below " + COUNT + ": " + (bits.length() - 1));
        }
        bits = (BitSet) bits.clone();
    }

    /** The segments whose index satisfies a predicate. */
    public static Segments matching(IntPredicate isIncluded) {
        return new Segments(IntStream.range(0, COUNT).filter(isIncluded).collect(BitSet::new, BitSet::set, BitSet::or));
    }

    @Override
    public BitSet bits() {
        return (BitSet) bits.clone();
    }

    public boolean contains(int segment) {
        return bits.get(segment);
    }
}
