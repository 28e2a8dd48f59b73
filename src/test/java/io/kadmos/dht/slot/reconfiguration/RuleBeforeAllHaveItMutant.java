package io.kadmos.dht.slot.reconfiguration;

/** Mutant: balanced placement applies before every node has announced it. */
final class RuleBeforeAllHaveItMutant {

    private RuleBeforeAllHaveItMutant() {}

    static boolean isBalanced(OwnView view) {
        return true;
    }
}
