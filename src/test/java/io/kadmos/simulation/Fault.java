package io.kadmos.simulation;

/** What may go wrong in a run; each seed switches on some of it. */
enum Fault {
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
    /** Processes end when asked to. */
    SHUTDOWNS,
    /** Processes stop for a while without noticing. */
    PAUSES,
    /** Clocks step by seconds. */
    CLOCK_STEPS,
    /** Clocks step by an hour. */
    HOUR_STEPS,
    /** Some syncs take seconds. */
    SLOW_SYNCS,
    /** Some reads of rows fail. */
    READ_ERRORS,
    /** Stored rows lose a bit. */
    BIT_ROT,
    /** Disks say that they are full. */
    FULL_DISKS,
    /** Processes come back at another address, maybe one that another had. */
    NEW_ADDRESSES,
    /** Machines join. */
    JOINS,
    /** Machines drain and leave for good. */
    DRAINS,
    /** Machines lose everything on their disks. */
    DISK_LOSSES,
    /** Disks are put back to an earlier state. */
    ROLLBACKS,
    /** Copies of running nodes' disks are started beside them. */
    DISK_COPIES,
    /** Some starts are of the next release, which speaks a newer version of the wire. */
    TWO_VERSIONS,
    /** Disks finish nothing for a while, and fail nothing. */
    HUNG_DISKS,
    /** Clocks jump by hours or years, one or all of them, now and then just before a start. */
    CLOCK_JUMPS,
    /** Processes crash soon after each start, again and again. */
    CRASH_LOOPS,
    /** Machines are gone for good, and an operator says so. */
    GIVE_UPS,
    /** A part of a disk stays unreadable. */
    WORN_DISKS,
    /** What a node knows beside its rows has lost a bit when it starts. */
    SPOILED_STARTS,
    /** All that is sent to a process shares a link of little bandwidth, which drops what its queue does not hold. */
    NARROW_LINKS
}
