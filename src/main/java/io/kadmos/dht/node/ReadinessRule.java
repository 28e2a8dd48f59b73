package io.kadmos.dht.node;

import java.util.Optional;

import io.kadmos.dht.membership.MembershipStatus;
import io.kadmos.dht.membership.clock.Skew;
import io.kadmos.dht.node.Readiness.Reason;
import io.kadmos.dht.storage.WatchedDisk;

/** Judges a node: of all reasons that apply, the most telling one becomes its readiness. Pure. */
final class ReadinessRule {

    /**
     * The readiness of a node whose disk other nodes have contradicted (protocol.md B6). Nothing else about it matters.
     */
    static final Readiness ROLLED_BACK = new Readiness(Reason.ROLLED_BACK, "the disk was put back to an earlier state"
            + " than other nodes have seen, or an operator gave it up, so it may lack acknowledged writes, and this"
            + " node answers for none of its slots: while the other nodes are ready, stop it, empty its data directory"
            + " and start it again, then it joins as a new member and is given its data by the others");

    /** The readiness of a node that is ready, but whose disk is above its high-water mark. */
    static final Readiness DISK_FULL = new Readiness(Reason.STORAGE_FULL, "the disk is above"
            + " kadmos.storage.high-watermark: keys with a replica here cannot grow until there is room again; reads"
            + " and deletes go on");

    /** The readiness of a node whose disk neither finishes nor fails. */
    private static final Readiness DISK_STALLED = new Readiness(Reason.DISK_STALLED, "the disk has not finished a read"
            + " or a write for seconds, and reported no failure: look at the volume and at the log of the machine; the"
            + " node takes part again as soon as the disk goes on, and other nodes replace it after"
            + " kadmos.replication.replace-after");

    /** The readiness of a node a part of whose disk cannot be read. */
    private static final Readiness DISK_WORN = new Readiness(Reason.DISK_WORN, "a part of the disk has not been"
            + " readable for kadmos.replication.replace-after, so this node gives it up, and other nodes take over its"
            + " slots: when they are ready, stop this node, replace the volume, and start it with an empty data"
            + " directory");

    /** The readiness of a node whose clock readings are far ahead. If it has promised any, a start does not help. */
    private static final Readiness OUT_OF_REACH = new Readiness(Reason.CLOCK_SKEW, "this node once followed a clock"
            + " that was more than a day ahead, so it takes part in no write: start it again; if it says so again, it"
            + " has promised to wait for that time: while the other nodes are ready, stop it, empty its data directory"
            + " and start it, then it joins as a new member and is given its data by the others");

    private ReadinessRule() {}

    /** The readiness of a node whose disk is no good; empty if it is. */
    static Optional<Readiness> disk(WatchedDisk.Health health) {
        return switch (health) {
            case SOUND -> Optional.empty();
            case HANGING -> Optional.of(DISK_STALLED);
            case WORN -> Optional.of(DISK_WORN);
        };
    }

    /**
     * The readiness of a node whose place another process has taken (protocol.md B8). Nothing else about it matters.
     */
    static Readiness duplicateDisk(String rival) {
        return new Readiness(Reason.DUPLICATE_DISK, "the other nodes know this node as " + rival + ", which has the"
                + " same data directory or a copy of it, so this process answers for none of its slots: stop this one;"
                + " or, if it is the one to keep and the other has written nothing since the copy was made, stop the"
                + " other one and start this one again");
    }

    /**
     * Judges a node.
     *
     * @param isInitialMember whether it takes part in forming the cluster
     * @param reach the slots of which it reaches a quorum of the members
     * @param departure what a node that drains tells about its drain
     * @param wrongSecret whether datagrams arrived lately that another secret sealed
     */
    static Readiness judge(MembershipStatus status, boolean isInitialMember, Reach reach, Optional<String> departure,
            boolean wrongSecret) {
        if (status.nameTaken().isPresent()) {
            return new Readiness(Reason.DUPLICATE_NAME, status.nameTaken().get());
        }
        if (wrongSecret && (!status.isFormed() || !reach.isSufficient())) {
            return new Readiness(Reason.AUTH_MISMATCH, "datagrams arrive that were sealed with another secret:"
                    + " check that kadmos.cluster.secret (or keyring-dir) and kadmos.cluster.name are the same on all"
                    + " nodes");
        }
        if (status.narrow().areMost()) {
            return new Readiness(Reason.MTU, narrow(status));
        }
        if (!status.isFormed()) {
            return isInitialMember
                    ? forming(status)
                    : new Readiness(Reason.JOINING, "no node of the cluster was found"
                            + " yet: check kadmos.peer.seeds, and that UDP passes between the nodes");
        }
        if (departure.isPresent()) {
            return new Readiness(Reason.DRAINING, departure.get());
        }
        if (!reach.isSufficient()) {
            return new Readiness(Reason.ISOLATED, "a majority of the members answers for " + reach.slots() + " of "
                    + reach.total() + " slots only: check that the nodes run with their disks, and that UDP passes"
                    + status.encounter().map(met -> "; and " + met).orElse(""));
        }
        return status.isOutOfReach() ? OUT_OF_REACH : skew(status);
    }

    private static Readiness forming(MembershipStatus status) {
        String waiting = status.missing().isEmpty()
                ? "all initial members are there; waiting for the initiator to form the cluster"
                : "waiting for the initial members " + String.join(", ", status.missing());
        return new Readiness(Reason.FORMING, status.disagreement().orElse(waiting));
    }

    private static Readiness skew(MembershipStatus status) {
        Skew skew = status.skew();
        if (skew.level() == Skew.Level.UNREADY) {
            return new Readiness(Reason.CLOCK_SKEW, "the clock is " + skew.offset().toMillis()
                    + " ms off the median of the cluster: synchronise it");
        }
        Optional<String> but = status.encounter().or(() -> stepped(skew))
                .or(() -> Optional.of(narrow(status)).filter(_ -> !status.narrow().names().isEmpty()));
        return new Readiness(Reason.READY, but.map(trouble -> "taking part, but " + trouble).orElse("taking part"));
    }

    private static Optional<String> stepped(Skew skew) {
        return Optional.of(skew.offset()).filter(offset -> offset.abs().compareTo(Skew.UNREADY) > 0)
                .map(offset -> "the time of day has stepped by " + offset.toMillis() + " ms, and values end by the time"
                        + " that was agreed on before: check the clocks");
    }

    private static String narrow(MembershipStatus status) {
        return "datagrams of kadmos.peer.max-datagram-bytes get lost on the way to or from "
                + String.join(", ", status.narrow().names()) + ", though short ones get through: make that smaller on"
                + " every node, or have the network carry longer packets (its MTU)";
    }
}
