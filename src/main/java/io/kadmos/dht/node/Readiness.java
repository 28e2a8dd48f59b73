package io.kadmos.dht.node;

import java.util.Objects;

/**
 * Whether a node can serve, and if not, why: a stable code for machines and a sentence for operators. Immutable, safe
 * on any thread.
 */
public record Readiness(Reason reason, String message) {

    /** Both parts are required. */
    public Readiness {
        Objects.requireNonNull(reason);
        Objects.requireNonNull(message);
    }

    /** Whether clients should send requests to this node. True for a full disk, since reads and deletes still work. */
    public boolean isReady() {
        return reason == Reason.READY || reason == Reason.STORAGE_FULL;
    }

    /** The stable codes. */
    public enum Reason {
        /** The initial members have not formed the cluster yet. */
        FORMING("forming"),
        /** The node has not found its cluster yet. */
        JOINING("joining"),
        /** The node reaches a quorum of the members of at most half of the slots. */
        ISOLATED("isolated"),
        /** Incoming datagrams are encrypted with a different secret. */
        AUTH_MISMATCH("auth-mismatch"),
        /** Most paths drop large datagrams but carry small ones. */
        MTU("mtu"),
        /** The clock is too far off the median of the cluster. */
        CLOCK_SKEW("clock-skew"),
        /** Another live node has the same name. */
        DUPLICATE_NAME("duplicate-name"),
        /** Another live process has the same disk, or a copy of it. */
        DUPLICATE_DISK("duplicate-disk"),
        /** The node is alone in its cluster, and another cluster takes it for a member. */
        OTHER_CLUSTER("other-cluster"),
        /** Other nodes run a version that is too old. */
        OLD_PEERS("old-peers"),
        /** The node lacks the authentication mode or the policies file that its cluster relies on. */
        UNPROTECTED("unprotected"),
        /** The disk was rolled back to an earlier state. */
        ROLLED_BACK("rolled-back"),
        /** Disk operations are stalled. */
        DISK_STALLED("disk-stalled"),
        /** Part of the disk has persistent read errors, and other nodes take over the slots. */
        DISK_WORN("disk-worn"),
        /** The node drains, or has drained. */
        DRAINING("draining"),
        /** The disk is above its high watermark. The node rejects writes that need more space, and serves the rest. */
        STORAGE_FULL("storage-full"),
        /** The node is serving, and no other reason applies. */
        READY("ready");

        private final String code;

        Reason(String code) {
            this.code = code;
        }

        /** The code as it appears in health responses and logs. */
        public String code() {
            return code;
        }
    }
}
