package io.kadmos.dht.record;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * An immutable set of features, as it is sent and stored. It keeps the bits of features that only a later version
 * knows.
 *
 * @param bits 16 bits, one for each feature
 */
public record FeatureSet(int bits) {

    /** The empty set. */
    public static final FeatureSet NONE = new FeatureSet(0);
    /** Every feature that this version knows. */
    public static final FeatureSet ALL = of(Feature.values());

    /** Checks that the bits fit into two bytes. */
    public FeatureSet {
        if (bits < 0 || bits > 0xffff) {
            throw new IllegalArgumentException("feature bits must be 0..65535: " + bits);
        }
    }

    /** The set of these features. */
    public static FeatureSet of(Feature... features) {
        return new FeatureSet(Arrays.stream(features).mapToInt(Feature::bit).reduce(0, (a, b) -> a | b));
    }

    public boolean isEmpty() {
        return bits == 0;
    }

    public boolean contains(Feature feature) {
        return (bits & feature.bit()) != 0;
    }

    public boolean containsAll(FeatureSet other) {
        return (bits & other.bits) == other.bits;
    }

    /** This set and one more feature. */
    public FeatureSet with(Feature feature) {
        return new FeatureSet(bits | feature.bit());
    }

    /** The features that are in both sets. */
    public FeatureSet intersection(FeatureSet other) {
        return new FeatureSet(bits & other.bits);
    }

    /** The features of this set that are permanent. */
    public FeatureSet permanent() {
        return of(list().stream().filter(Feature::isPermanent).toArray(Feature[]::new));
    }

    /** The features of this set that this version knows, in the order of their declaration. */
    public List<Feature> list() {
        return Arrays.stream(Feature.values()).filter(this::contains).toList();
    }

    @Override
    public String toString() {
        return list().stream().map(Feature::code).collect(Collectors.joining(", ", "[", "]"));
    }
}
