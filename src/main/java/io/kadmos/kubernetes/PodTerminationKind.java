package io.kadmos.kubernetes;

/** Whether a terminating pod will return. */
public sealed interface PodTerminationKind {

    /** Why, as a part of a sentence. */
    String reason();

    /** The pod is removed permanently, so its node must drain now. */
    record Gone(String reason) implements PodTerminationKind {}

    /** The pod will return, or no node is left to take over its slots. Its volume keeps its data. */
    record Kept(String reason) implements PodTerminationKind {}

    /** The API server returned no usable response. */
    record Unknown(String reason) implements PodTerminationKind {}
}
