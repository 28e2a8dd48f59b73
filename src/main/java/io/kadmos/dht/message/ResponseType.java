package io.kadmos.dht.message;

import java.util.Arrays;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The response types. Each type has a wire code, 0x80 to 0xff, and a name for metrics, traces and logs. Other releases
 * and operators' dashboards depend on both, so neither may ever be changed or reused (protocol.md §11).
 */
public enum ResponseType {
    // @formatter:off: one type a line
    WELCOME(0x81, "welcome"),
    PONG(0x82, "pong"),
    NODES(0x83, "nodes"),
    SLOT_FOUND(0x84, "slot-found"),
    BLANK(0x85, "blank"),
    ALREADY_BOOTSTRAPPED(0x86, "already-formed"),
    DISAGREES(0x87, "disagrees"),
    CURRENT(0x88, "current"),
    PROMISED(0x89, "promised"),
    ACCEPTED(0x8a, "accepted"),
    DIFFERING_SLOTS(0x8b, "differing-slots"),
    ROWS(0x8c, "rows"),
    RECONFIGURATION_VERDICTS(0x8d, "change-verdicts"),
    SLOT_STATUSES(0x8e, "standings"),
    TRANSITIONS(0x8f, "successions"),
    PRE_COPIED(0x90, "warm"),
    STATE_TRANSFER_PAGE(0x91, "takeover-page"),
    RECORDS(0x92, "records"),
    DISK_SEEN(0x93, "disk-seen"),
    ROUTING_TABLE(0x94, "routing-table"),
    SURVEYED(0x95, "surveyed"),
    DISKS_FORCE_REMOVED(0x96, "disks-given-up"),
    PATH_PROBED(0x97, "path-probed"),
    SALVAGED_ROWS(0x98, "salvaged-rows"),
    SLOTS_LISTED(0x99, "slots-listed"),
    KEYS_LISTED(0x9a, "keys-listed"),
    KEYS_CHANGED(0x9b, "keys-changed"),
    RELEASED(0x9c, "released"),
    VIEW(0x9d, "view"),
    ROUND_ENDED(0x9e, "round-ended"),
    STORAGE(0x9f, "storage"),
    DOWNLOADING(0xa0, "downloading"),
    USAGE(0xa1, "usage"),
    READS_RECORDED(0xa2, "reads-recorded"),
    WRITES_HELD(0xa3, "writes-held"),
    SNAPSHOT_KEPT(0xa4, "snapshot-kept"),
    SNAPSHOT_LISTED(0xa5, "snapshot-listed"),
    DIFFERING_SEGMENTS(0xa6, "differing-segments"),
    PREEMPTED(0xe0, "outbid"),
    WRONG_EPOCH(0xe1, "wrong-epoch"),
    NOT_ACTIVE(0xe2, "not-active"),
    CORRUPT(0xe3, "damaged"),
    BUSY(0xe5, "busy"),
    UNSUPPORTED(0xe6, "unsupported"),
    DECLINED(0xe7, "declined");
    // @formatter:on

    private static final Map<Integer, ResponseType> BY_CODE = Arrays.stream(values())
            .collect(Collectors.toUnmodifiableMap(ResponseType::code, Function.identity()));

    private final int code;
    private final String typeName;

    ResponseType(int code, String typeName) {
        this.code = code;
        this.typeName = typeName;
    }

    /** The name of the type in metrics, traces and logs. */
    public String typeName() {
        return typeName;
    }

    /** The byte of the type on the wire. */
    int code() {
        return code;
    }

    static ResponseType of(Response response) {
        return switch (response) {
            case Response.Welcome _ -> WELCOME;
            case Response.Pong _ -> PONG;
            case Response.PathProbed _ -> PATH_PROBED;
            case Response.Nodes _ -> NODES;
            case Response.SlotFound _ -> SLOT_FOUND;
            case Response.Blank _ -> BLANK;
            case Response.AlreadyBootstrapped _ -> ALREADY_BOOTSTRAPPED;
            case Response.Disagrees _ -> DISAGREES;
            case Response.Current _ -> CURRENT;
            case Response.Promised _ -> PROMISED;
            case Response.Accepted _ -> ACCEPTED;
            case Response.DifferingSlots _ -> DIFFERING_SLOTS;
            case Response.Rows _ -> ROWS;
            case Response.SalvagedRows _ -> SALVAGED_ROWS;
            case Response.SlotsListed _ -> SLOTS_LISTED;
            case Response.KeysListed _ -> KEYS_LISTED;
            case Response.KeysChanged _ -> KEYS_CHANGED;
            case Response.ReconfigurationVerdicts _ -> RECONFIGURATION_VERDICTS;
            case Response.SlotStatuses _ -> SLOT_STATUSES;
            case Response.Transitions _ -> TRANSITIONS;
            case Response.PreCopied _ -> PRE_COPIED;
            case Response.StateTransferPage _ -> STATE_TRANSFER_PAGE;
            case Response.Records _ -> RECORDS;
            case Response.DiskSeen _ -> DISK_SEEN;
            case Response.RoutingTable _ -> ROUTING_TABLE;
            case Response.Surveyed _ -> SURVEYED;
            case Response.RoundEnded _ -> ROUND_ENDED;
            case Response.Declined _ -> DECLINED;
            case Response.Storage _ -> STORAGE;
            case Response.Downloading _ -> DOWNLOADING;
            case Response.Usage _ -> USAGE;
            case Response.ReadsRecorded _ -> READS_RECORDED;
            case Response.Released _ -> RELEASED;
            case Response.View _ -> VIEW;
            case Response.DisksForceRemoved _ -> DISKS_FORCE_REMOVED;
            case Response.WritesHeld _ -> WRITES_HELD;
            case Response.SnapshotKept _ -> SNAPSHOT_KEPT;
            case Response.SnapshotListed _ -> SNAPSHOT_LISTED;
            case Response.DifferingSegments _ -> DIFFERING_SEGMENTS;
            case Response.Preempted _ -> PREEMPTED;
            case Response.WrongEpoch _ -> WRONG_EPOCH;
            case Response.NotActive _ -> NOT_ACTIVE;
            case Response.Corrupt _ -> CORRUPT;
            case Response.Busy _ -> BUSY;
            case Response.Unsupported _ -> UNSUPPORTED;
        };
    }

    /**
     * The type with this byte.
     *
     * @throws MessageCodec.UnknownPartException if this version knows none
     */
    static ResponseType ofCode(int code) {
        ResponseType type = BY_CODE.get(code);
        if (type == null) {
            throw new MessageCodec.UnknownPartException("response type " + code);
        }
        return type;
    }
}
