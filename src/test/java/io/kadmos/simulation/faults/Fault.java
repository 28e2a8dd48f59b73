package io.kadmos.simulation.faults;

/** The faults that can be injected into a run; each seed enables a subset. */
public enum Fault {
    /** Datagrams are lost. */
    LOSS,
    /** Datagrams arrive twice. */
    DUPLICATION,
    /** Datagrams arrive altered. */
    BIT_FLIPS,
    /** Some datagrams take up to a second. */
    SLOW_DATAGRAMS,
    /** Machines cannot reach each other. */
    PARTITIONS,
    /** Processes crash, and what was not synced is lost. */
    CRASHES,
    /** Processes shut down gracefully. */
    SHUTDOWNS,
    /** Processes are paused for a while without noticing. */
    PAUSES,
    /** Clocks step by seconds. */
    CLOCK_STEPS,
    /** Clocks step by an hour. */
    HOUR_STEPS,
    /** Some syncs take seconds. */
    SLOW_SYNCS,
    /** Some reads of rows fail. */
    READ_ERRORS,
    /** A bit flips in stored rows. */
    BIT_ROT,
    /** Another program takes a volume's space, up to the watermark, the reserve or the last byte. */
    FULL_DISKS,
    /** Processes restart at a different address, possibly one that another process had. */
    NEW_ADDRESSES,
    /** Machines join. */
    JOINS,
    /** Machines drain and leave permanently. */
    DRAINS,
    /** Machines lose everything on their disks. */
    DISK_LOSSES,
    /** Disks are rolled back to an earlier state. */
    ROLLBACKS,
    /** Copies of the disks of running nodes are started while the originals run. */
    DISK_COPIES,
    /** The first version has bootstrapped the cluster, so its disks and its idempotency keys have earlier forms. */
    OLD_BOOTSTRAP,
    /** Disks hang for a while: operations neither complete nor fail. */
    HUNG_DISKS,
    /** One clock or all clocks jump by hours or years, sometimes just before a start. */
    CLOCK_JUMPS,
    /** Processes repeatedly crash soon after they start. */
    CRASH_LOOPS,
    /** Machines are permanently lost, and an operator force-removes them. */
    FORCE_REMOVALS,
    /** Part of a disk has persistent read errors. */
    PERSISTENT_READ_ERRORS,
    /** At startup, a bit has flipped in a disk entry that is not a record. */
    CORRUPTED_STARTS,
    /** Machines cannot reach each other for longer than {@code replace-after}. */
    LONG_PARTITIONS,
    /** All traffic to a process shares a low-bandwidth link, which drops datagrams when its queue is full. */
    NARROW_LINKS,
    /** Nodes of another cluster with the same names and secret take the addresses of machines. */
    SECOND_CLUSTER,
    /** For a while, one machine has a distant link of low bandwidth, which may lose datagrams. */
    THIN_LINKS
}
