package io.kadmos.dht.slot.change;

/** Mutant: a member moves a slot whatever the other members see. */
final class ViewsNotComparedMutant {

    private ViewsNotComparedMutant() {}

    static boolean agree(PeerViews peers, SlotChange change, ClusterView view) {
        return true;
    }
}
