package io.kadmos.access;

import java.util.Set;

import io.kadmos.dht.id.Key;

/**
 * Permissions for all keys with a prefix, compared character by character: {@code users/4} is a prefix of
 * {@code users/42}. The permissions that concern the whole cluster require the empty prefix.
 */
public record AccessRule(String prefix, Set<Permission> allowed) {

    public AccessRule {
        allowed = Set.copyOf(allowed);
        if (allowed.contains(Permission.BACKUP) && !prefix.isEmpty()) {
            throw new IllegalArgumentException("the permission backup exports all keys, so its prefix must be \"\"");
        }
        if (!prefix.isEmpty() && (allowed.contains(Permission.ADMIN) || allowed.contains(Permission.MONITOR))) {
            throw new IllegalArgumentException("the permission "
                    + (allowed.contains(Permission.ADMIN) ? "admin" : "monitor")
                    + " applies to the whole cluster, so its prefix must be \"\"");
        }
    }

    boolean allows(Permission right, Key key) {
        return allowed.contains(right) && key.text().startsWith(prefix);
    }
}
