package io.kadmos.access;

import java.util.List;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Bytes;

/**
 * A token as the node stores it: its hash and rules, never its text.
 *
 * @param name for the log and for messages
 * @param sha256 the hash of its text
 */
record AccessToken(String name, Bytes sha256, List<AccessRule> rules) {

    AccessToken {
        rules = List.copyOf(rules);
    }

    boolean allows(Permission right, Key key) {
        for (AccessRule rule : rules) {
            if (rule.allows(right, key)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a rule with this permission has a prefix that starts with the folder's name. */
    boolean allowsInside(Permission right, String folder) {
        return rules.stream().anyMatch(rule -> rule.allowed().contains(right) && rule.prefix().startsWith(folder));
    }

    /** The prefixes of all keys that may be read. */
    List<String> readable() {
        return rules.stream().filter(rule -> rule.allowed().contains(Permission.READ)).map(AccessRule::prefix).toList();
    }

    /** Whether the token has a permission that applies to the whole cluster. */
    boolean has(Permission right) {
        return rules.stream().anyMatch(rule -> rule.allowed().contains(right));
    }

    /** Omits the hash, which would let a reader of the log test guesses. */
    @Override
    public String toString() {
        return "token " + name;
    }
}
