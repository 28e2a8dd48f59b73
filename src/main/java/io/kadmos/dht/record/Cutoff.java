package io.kadmos.dht.record;

/**
 * What the positions of followers rest on at one node. It moves with a slot to the next members (protocol.md R22).
 *
 * @param kept a clock reading: the replicas accept nothing that lies more than {@link ChangePoint#LATENESS} before it
 * @param broken a cutoff of earlier members that was too far ahead to be kept; 0 if there is none
 */
public record Cutoff(long kept, long broken) {

    /** Of a node that has told no gateway anything. */
    public static final Cutoff NONE = new Cutoff(0, 0);

    /** What follows from this cutoff and another one together. */
    public Cutoff and(Cutoff other) {
        return new Cutoff(Math.max(kept, other.kept), Math.max(broken, other.broken));
    }
}
