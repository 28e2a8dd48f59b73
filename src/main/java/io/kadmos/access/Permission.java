package io.kadmos.access;

/** A permission that a token can have. */
public enum Permission {
    /** GET and HEAD of a key. */
    READ,
    /** PUT of a key. */
    WRITE,
    /** DELETE of a key. */
    DELETE,
    /** The requests that show the state of the cluster, but no value. */
    MONITOR,
    /** The export of a backup, and nothing else. */
    BACKUP,
    /** Every request that concerns the cluster and not a key, backups included. */
    ADMIN
}
