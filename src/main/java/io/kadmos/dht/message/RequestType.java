package io.kadmos.dht.message;

import java.util.Arrays;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The request types. Each type has a wire code, 0x01 to 0x7f, and a name for metrics, traces and logs. Other releases
 * and operators' dashboards depend on both, so neither may ever be changed or reused (protocol.md §11).
 */
public enum RequestType {
    // @formatter:off: one type a line
    HELLO(0x01, "hello"),
    PING(0x02, "ping"),
    FIND_NODE(0x03, "find-node"),
    FIND_SLOT(0x04, "find-slot"),
    PROPOSE_BOOTSTRAP(0x05, "propose-forming"),
    OFFER_BOOTSTRAP_RECORD(0x06, "offer-formation"),
    QUERY(0x07, "query"),
    PREPARE(0x08, "prepare"),
    ACCEPT(0x09, "accept"),
    COMPARE_SLOTS(0x0a, "compare-slots"),
    LIST_ROWS(0x0b, "list-rows"),
    ASK_BOOTSTRAP_RECORD(0x0c, "ask-formation"),
    PREPARE_RECONFIGURATION(0x0d, "prepare-change"),
    ACCEPT_RECONFIGURATION(0x0e, "accept-change"),
    ANNOUNCE_TRANSITIONS(0x0f, "tell-successions"),
    COMPARE_CONFIGURATIONS(0x10, "compare-configurations"),
    PRE_COPY(0x11, "warm-up"),
    LIST_STATE_TRANSFER(0x12, "list-takeover"),
    FETCH_RECORDS(0x13, "fetch-records"),
    COMPARE_DISK(0x14, "compare-disk"),
    ASK_ROUTING_TABLE(0x15, "ask-routing-table"),
    SURVEY_SLOTS(0x16, "survey-slots"),
    FORCE_REMOVE_DISKS(0x17, "give-up-disks"),
    PROBE_PATH(0x18, "probe-path"),
    LIST_SLOTS(0x19, "list-slots"),
    LIST_KEYS(0x1a, "list-keys"),
    WATCH_KEYS(0x1b, "follow-keys"),
    ASK_RELEASE(0x1c, "ask-release"),
    ASK_VIEW(0x1d, "ask-view"),
    END_ROUND(0x1e, "end-round"),
    VERIFY_ROW(0x1f, "verify-row"),
    REPORT_STORAGE(0x20, "report-storage"),
    CHECK_UPLOADS(0x21, "check-uploads"),
    REPORT_USAGE(0x22, "report-usage"),
    REPORT_READS(0x23, "report-reads"),
    ACCEPT_IF(0x24, "accept-if"),
    HOLD_WRITES(0x25, "hold-writes"),
    KEEP_SNAPSHOT(0x26, "keep-snapshot"),
    DROP_SNAPSHOT(0x27, "drop-snapshot"),
    LIST_SNAPSHOT(0x28, "list-snapshot"),
    QUERY_SNAPSHOT(0x29, "query-snapshot"),
    COMPARE_SEGMENTS(0x2a, "compare-segments"),
    LIST_SEGMENTS(0x2b, "list-segments");
    // @formatter:on

    private static final Map<Integer, RequestType> BY_CODE = Arrays.stream(values())
            .collect(Collectors.toUnmodifiableMap(RequestType::code, Function.identity()));

    private final int code;
    private final String typeName;

    RequestType(int code, String typeName) {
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

    static RequestType of(Request request) {
        return switch (request) {
            case Request.Hello _ -> HELLO;
            case Request.Ping _ -> PING;
            case Request.FindNode _ -> FIND_NODE;
            case Request.FindSlot _ -> FIND_SLOT;
            case Request.ProposeBootstrap _ -> PROPOSE_BOOTSTRAP;
            case Request.OfferBootstrapRecord _ -> OFFER_BOOTSTRAP_RECORD;
            case Request.AskBootstrapRecord _ -> ASK_BOOTSTRAP_RECORD;
            case Request.Query _ -> QUERY;
            case Request.Prepare _ -> PREPARE;
            case Request.EndRound _ -> END_ROUND;
            case Request.VerifyRow _ -> VERIFY_ROW;
            case Request.ReportStorage _ -> REPORT_STORAGE;
            case Request.CheckUploads _ -> CHECK_UPLOADS;
            case Request.ReportUsage _ -> REPORT_USAGE;
            case Request.ReportReads _ -> REPORT_READS;
            case Request.Accept _ -> ACCEPT;
            case Request.AcceptIf _ -> ACCEPT_IF;
            case Request.CompareSlots _ -> COMPARE_SLOTS;
            case Request.ListRows _ -> LIST_ROWS;
            case Request.PrepareReconfiguration _ -> PREPARE_RECONFIGURATION;
            case Request.AcceptReconfiguration _ -> ACCEPT_RECONFIGURATION;
            case Request.AnnounceTransitions _ -> ANNOUNCE_TRANSITIONS;
            case Request.CompareConfigurations _ -> COMPARE_CONFIGURATIONS;
            case Request.PreCopy _ -> PRE_COPY;
            case Request.ListStateTransfer _ -> LIST_STATE_TRANSFER;
            case Request.FetchRecords _ -> FETCH_RECORDS;
            case Request.CompareDisk _ -> COMPARE_DISK;
            case Request.AskRoutingTable _ -> ASK_ROUTING_TABLE;
            case Request.SurveySlots _ -> SURVEY_SLOTS;
            case Request.AskRelease _ -> ASK_RELEASE;
            case Request.AskView _ -> ASK_VIEW;
            case Request.ForceRemoveDisks _ -> FORCE_REMOVE_DISKS;
            case Request.ProbePath _ -> PROBE_PATH;
            case Request.ListSlots _ -> LIST_SLOTS;
            case Request.ListKeys _ -> LIST_KEYS;
            case Request.WatchKeys _ -> WATCH_KEYS;
            case Request.HoldWrites _ -> HOLD_WRITES;
            case Request.KeepSnapshot _ -> KEEP_SNAPSHOT;
            case Request.DropSnapshot _ -> DROP_SNAPSHOT;
            case Request.ListSnapshot _ -> LIST_SNAPSHOT;
            case Request.QuerySnapshot _ -> QUERY_SNAPSHOT;
            case Request.CompareSegments _ -> COMPARE_SEGMENTS;
            case Request.ListSegments _ -> LIST_SEGMENTS;
        };
    }

    /** Whether a message that begins with this byte is a request. */
    static boolean isCode(int code) {
        return code < 0x80;
    }

    /**
     * The type with this byte.
     *
     * @throws MessageCodec.UnknownPartException if this version knows none
     */
    static RequestType ofCode(int code) {
        RequestType type = BY_CODE.get(code);
        if (type == null) {
            throw new MessageCodec.UnknownPartException("request type " + code);
        }
        return type;
    }
}
