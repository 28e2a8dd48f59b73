package io.kadmos.service.backup;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import io.kadmos.format.Json;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.policy.Policies;
import io.kadmos.service.policy.Policy;

/**
 * What protects the keys of this cluster. An import writes only keys, so in a cluster without the revocations and
 * policies of its backup, a revoked token could read them, and a write-once key could be replaced.
 *
 * @param revoked the hashes of the revoked tokens
 */
record Protections(Set<String> revoked, Policies policies) {

    /**
     * Checks the field {@code access} of a backup's header. The limits of a policy may differ.
     *
     * @throws Problem if this cluster lacks one of its revocations or policies
     */
    void requireAllOf(Json backup) {
        List<String> lacking = new ArrayList<>();
        if (!revoked.containsAll(backup.list("revoked", String.class))) {
            lacking.add("revocations of tokens");
        }
        if (backup.has("policies") && !hasAll(backup.text("policies"))) {
            lacking.add("policies");
        }
        if (!lacking.isEmpty()) {
            throw new Problem(Kind.ACCESS_CONFLICT, "nothing was written, because the backup has "
                    + String.join(" and ", lacking) + " that this cluster lacks; use kadmos restore, which restores"
                    + " them first (with --policies if the cluster has keys or policies), or add ?keysOnly to import"
                    + " the keys without that protection");
        }
    }

    private boolean hasAll(String yaml) {
        try {
            return Policies.parse(yaml).all().stream().allMatch(this::has);
        } catch (IllegalArgumentException _) { // a later version has options that this version cannot enforce
            return false;
        }
    }

    private boolean has(Policy wanted) {
        return policies.all().stream()
                .anyMatch(own -> own.prefix().equals(wanted.prefix()) && own.options().containsAll(wanted.options()));
    }
}
