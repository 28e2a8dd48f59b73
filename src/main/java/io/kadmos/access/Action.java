package io.kadmos.access;

import java.util.List;

/** What a client can do with a key, and the permissions that it requires. */
public enum Action {

    READ, PUT,
    /** An update or a lock. It reveals the value, so it also requires the read permission. */
    UPDATE, DELETE;

    List<Permission> permissions() {
        return switch (this) {
            case READ -> List.of(Permission.READ);
            case PUT -> List.of(Permission.WRITE);
            case UPDATE -> List.of(Permission.READ, Permission.WRITE);
            case DELETE -> List.of(Permission.DELETE);
        };
    }
}
