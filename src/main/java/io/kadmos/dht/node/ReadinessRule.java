package io.kadmos.dht.node;

import java.util.List;
import java.util.Optional;

import io.kadmos.dht.membership.MembershipStatus;
import io.kadmos.dht.membership.clock.Skew;
import io.kadmos.dht.node.Readiness.Reason;
import io.kadmos.dht.record.Safeguards;
import io.kadmos.dht.storage.MonitoredDisk;

/** Determines the readiness of a node by choosing the most informative of the reasons that apply. Pure. */
final class ReadinessRule {

    /** Other nodes have detected a rollback of this node's disk (protocol.md B6). Overrides all other reasons. */
    static final Readiness ROLLED_BACK = new Readiness(Reason.ROLLED_BACK, "the disk was rolled back to an"
            + " earlier state than other nodes have seen, or was force-removed, so it may lack acknowledged writes and"
            + " this node serves none of its slots; while the other nodes are ready, stop this node, empty its data"
            + " directory and restart it: it joins as a new member and receives its data from the other nodes; if they"
            + " cannot become ready, keep the directory, and see docs/recovery.md#restoring-volume-snapshots");

    /** The node has probably bootstrapped by mistake (protocol.md W19). */
    static final Readiness OTHER_CLUSTER = new Readiness(Reason.OTHER_CLUSTER, "this node has bootstrapped a cluster of"
            + " its own, but the nodes of another cluster take it for their member, so it serves no keys; save its keys"
            + " with \"kadmos backup\", stop it, add the other nodes to its kadmos.peer.seeds, and start it with its"
            + " original data directory, or else with an empty one; see docs/troubleshooting.md#other-cluster");

    /** The node is ready, but its disk is above the high watermark. */
    static final Readiness DISK_FULL = new Readiness(Reason.STORAGE_FULL, "disk usage is above"
            + " kadmos.storage.high-watermark: keys with a replica on this node cannot grow until space is freed; reads"
            + " and deletes still work");

    /** The node lacks the authentication mode that its disk requires (protocol.md D6). */
    private static final Readiness LACKS_MODE = new Readiness(Reason.UNPROTECTED, "this node serves no keys, because it"
            + " has required tokens before or has joined a cluster that did; restart it with"
            + " kadmos.http.auth.mode=token and kadmos.http.auth.tokens-file, or with kadmos.http.auth.mode=none to"
            + " admit anyone");

    /** The node lacks the policies file that its disk requires. */
    private static final Readiness LACKS_POLICIES = new Readiness(Reason.UNPROTECTED, "this node serves no keys,"
            + " because all other nodes had a policies file when it joined; restart it with a copy of their file as"
            + " kadmos.policies.file");

    /** Disk operations neither complete nor fail. */
    private static final Readiness DISK_STALLED = new Readiness(Reason.DISK_STALLED, "a disk read or write has been"
            + " stalled for seconds without an error; check the volume and the kernel log; the node resumes serving as"
            + " soon as the disk responds, and other nodes replace it after kadmos.replication.replace-after");

    /** Part of the disk cannot be read. */
    private static final Readiness DISK_WORN = new Readiness(Reason.DISK_WORN, "part of the disk has been"
            + " unreadable for kadmos.replication.replace-after, so other nodes are taking over the slots of this node;"
            + " when they are ready, stop this node, replace the volume and start it with an empty data directory");

    /** The node's HLC timestamps are far ahead. If it has promised such a ballot, a restart does not help. */
    private static final Readiness OUT_OF_REACH = new Readiness(Reason.CLOCK_SKEW, "this node once followed a clock"
            + " that was more than a day ahead, so it cannot participate in writes; restart it; if this message"
            + " returns, the node has persisted a timestamp from the future: while the other nodes are ready, stop it,"
            + " empty its data directory and restart it, and it joins as a new member and receives its data from the"
            + " other nodes");

    private static final List<Reason> LACKING_PEERS = List.of(Reason.FORMING, Reason.JOINING, Reason.ISOLATED);

    private ReadinessRule() {}

    /** Why a node with these safeguards must serve no keys; empty if it may serve them. */
    static Optional<Readiness> unprotected(Safeguards safeguards) {
        return safeguards.lacksAny()
                ? Optional.of(safeguards.lacksMode() ? LACKS_MODE : LACKS_POLICIES)
                : Optional.empty();
    }

    /** Names the seeds without an address first, if they can explain why this node lacks other nodes. */
    static Readiness withUnresolvedSeeds(Readiness judged, List<String> seeds) {
        if (seeds.isEmpty() || !LACKING_PEERS.contains(judged.reason())) {
            return judged;
        }
        return new Readiness(judged.reason(), "these names in kadmos.peer.seeds do not resolve, so check them and DNS"
                + " first: " + String.join(", ", seeds) + "; " + judged.message());
    }

    /** Names the nodes that are too old: as the reason, unless this node serves or has an unrelated problem. */
    static Readiness besideOldPeers(Readiness judged, String explanation, boolean isSuspended) {
        return isSuspended || LACKING_PEERS.contains(judged.reason())
                ? new Readiness(Reason.OLD_PEERS, explanation)
                : new Readiness(judged.reason(), judged.message() + "; in addition, " + explanation);
    }

    /** The readiness of a node with an unhealthy disk; empty if the disk is healthy. */
    static Optional<Readiness> disk(MonitoredDisk.Health health) {
        return switch (health) {
            case HEALTHY -> Optional.empty();
            case HANGING -> Optional.of(DISK_STALLED);
            case PERSISTENT_READ_ERRORS -> Optional.of(DISK_WORN);
        };
    }

    /** The readiness of a node that another process has replaced (protocol.md B8). Overrides all other reasons. */
    static Readiness duplicateDisk(String competitor) {
        return new Readiness(Reason.DUPLICATE_DISK, "the other nodes know this node as " + competitor + ", which uses"
                + " the same data directory or a copy of it, so this process serves none of its slots; stop this"
                + " process; to keep it instead, stop the other process and restart this one, but only if the other"
                + " process has written nothing since the copy was made");
    }

    /**
     * Determines the readiness.
     *
     * @param isInitialMember whether the node participates in the bootstrap
     * @param reach the slots for which the node reaches a quorum
     * @param departure the progress message of a draining node
     * @param wrongSecret whether datagrams encrypted with a different secret arrived recently
     */
    static Readiness judge(MembershipStatus status, boolean isInitialMember, QuorumCoverage reach,
            Optional<String> departure,
            boolean wrongSecret) {
        if (status.nameTaken().isPresent()) {
            return new Readiness(Reason.DUPLICATE_NAME, status.nameTaken().get());
        }
        if (wrongSecret && (!status.isBootstrapped() || !reach.isSufficient())) {
            return new Readiness(Reason.AUTH_MISMATCH, "received datagrams encrypted with a different secret;"
                    + " kadmos.cluster.secret (or keyring-dir) and kadmos.cluster.name must be the same on all nodes");
        }
        if (status.narrow().areMost()) {
            return new Readiness(Reason.MTU, narrow(status));
        }
        if (!status.isBootstrapped()) {
            return isInitialMember
                    ? bootstrap(status)
                    : new Readiness(Reason.JOINING, "no node of the cluster has been found"
                            + " yet; check kadmos.peer.seeds and that UDP traffic passes between the nodes");
        }
        if (departure.isPresent()) {
            return new Readiness(Reason.DRAINING, departure.get());
        }
        if (!reach.isSufficient()) {
            return new Readiness(Reason.ISOLATED, "a quorum is reachable for only " + reach.slots() + " of "
                    + reach.total() + " slots; check that the other nodes are running with their original disks and"
                    + " that UDP traffic passes" + status.encounter().map(met -> "; in addition, " + met).orElse(""));
        }
        return status.isOutOfReach() ? OUT_OF_REACH : skew(status);
    }

    private static Readiness bootstrap(MembershipStatus status) {
        String waiting = status.missing().isEmpty()
                ? "all initial members are up; waiting for the bootstrap coordinator to form the cluster"
                : "waiting for the initial members " + String.join(", ", status.missing());
        return new Readiness(Reason.FORMING, status.disagreement().orElse(waiting));
    }

    private static Readiness skew(MembershipStatus status) {
        Skew skew = status.skew();
        if (skew.level() == Skew.Level.UNREADY) {
            return new Readiness(Reason.CLOCK_SKEW, "the clock is " + skew.offset().toMillis()
                    + " ms off the median of the cluster: synchronise it with NTP");
        }
        Optional<String> but = status.encounter().or(() -> stepped(skew))
                .or(() -> Optional.of(narrow(status)).filter(_ -> !status.narrow().names().isEmpty()));
        return new Readiness(Reason.READY, but.map(trouble -> "serving, but " + trouble).orElse("serving"));
    }

    private static Optional<String> stepped(Skew skew) {
        return Optional.of(skew.offset()).filter(offset -> offset.abs().compareTo(Skew.UNREADY) > 0)
                .map(offset -> "the wall clock has jumped by " + offset.toMillis() + " ms, and keys expire by the"
                        + " previously agreed time; check the clocks");
    }

    private static String narrow(MembershipStatus status) {
        return "datagrams of size kadmos.peer.max-datagram-bytes are lost on the way to or from "
                + String.join(", ", status.narrow().names()) + ", although small datagrams arrive; lower that setting"
                + " on every node, or raise the MTU of the network";
    }
}
