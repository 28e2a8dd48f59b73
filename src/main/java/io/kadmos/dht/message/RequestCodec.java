package io.kadmos.dht.message;

import java.util.List;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Request.Accept;
import io.kadmos.dht.message.Request.AcceptReconfiguration;
import io.kadmos.dht.message.Request.AnnounceTransitions;
import io.kadmos.dht.message.Request.AskBootstrapRecord;
import io.kadmos.dht.message.Request.AskRelease;
import io.kadmos.dht.message.Request.AskRoutingTable;
import io.kadmos.dht.message.Request.AskView;
import io.kadmos.dht.message.Request.CheckUploads;
import io.kadmos.dht.message.Request.CompareConfigurations;
import io.kadmos.dht.message.Request.CompareDisk;
import io.kadmos.dht.message.Request.CompareSlots;
import io.kadmos.dht.message.Request.EndRound;
import io.kadmos.dht.message.Request.FetchRecords;
import io.kadmos.dht.message.Request.FindNode;
import io.kadmos.dht.message.Request.FindSlot;
import io.kadmos.dht.message.Request.ForceRemoveDisks;
import io.kadmos.dht.message.Request.Hello;
import io.kadmos.dht.message.Request.ListKeys;
import io.kadmos.dht.message.Request.ListRows;
import io.kadmos.dht.message.Request.ListSlots;
import io.kadmos.dht.message.Request.ListStateTransfer;
import io.kadmos.dht.message.Request.OfferBootstrapRecord;
import io.kadmos.dht.message.Request.Ping;
import io.kadmos.dht.message.Request.PreCopy;
import io.kadmos.dht.message.Request.Prepare;
import io.kadmos.dht.message.Request.PrepareReconfiguration;
import io.kadmos.dht.message.Request.ProbePath;
import io.kadmos.dht.message.Request.ProposeBootstrap;
import io.kadmos.dht.message.Request.Query;
import io.kadmos.dht.message.Request.ReportStorage;
import io.kadmos.dht.message.Request.SurveySlots;
import io.kadmos.dht.message.Request.VerifyRow;
import io.kadmos.dht.message.Request.WatchKeys;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.KeyPrefixes;
import io.kadmos.dht.record.KeyRange;

/** Writes and reads the fields of each type of request, in order. */
final class RequestCodec {

    private RequestCodec() {}

    static void write(Request request, Writer out) {
        switch (request) {
            case Hello(var who, _) -> out.introduction(who);
            case Ping(var wallMillis) -> out.u64(wallMillis);
            case FindNode(var target) -> out.id(target);
            case FindSlot(var slot) -> out.slot(slot);
            case ProposeBootstrap(var coordinator, var names, var factor, var slotBits) ->
                out.disk(coordinator).list(names, Writer::text).u8(factor).u8(slotBits);
            case OfferBootstrapRecord(var coordinator, var offered) -> out.disk(coordinator).bootstrapRecord(offered);
            case AskBootstrapRecord(), AskRoutingTable() -> {
                // These have no fields.
            }
            case Query(var where, var key, var bodies) -> out.where(where).key(key).choice(Writer.BODIES, bodies);
            case Prepare(var where, var key, var ballot, var bodies, _, _) ->
                out.where(where).key(key).ballot(ballot).choice(Writer.BODIES, bodies);
            case Request.AcceptIf(var where, var key, var basis, var stored, _) ->
                out.where(where).key(key).ballot(basis).stored(stored);
            case Accept(var where, var key, var stored) -> out.where(where).key(key).stored(stored);
            case CompareSlots(var digests) -> out.list(digests, RequestCodec::writeDigest);
            case ListRows(var where, var after) -> out.where(where).optional(after, Writer::key);
            case PrepareReconfiguration(var slots, var ballot) -> out.list(slots, Writer::where).ballot(ballot);
            case AcceptReconfiguration(var slots, var decree) -> out.list(slots, Writer::where).decree(decree);
            case AnnounceTransitions(var transitions) -> out.list(transitions, Writer::slotTransition);
            case CompareConfigurations(var digests) -> out.list(digests, Writer::u64);
            case PreCopy(var slots, var members) -> out.list(slots, Writer::where).list(members, Writer::member);
            case ListStateTransfer(var transfer, var after, _) ->
                out.slotTransition(transfer).optional(after, Writer::key);
            case FetchRecords(var where, var keys) -> out.where(where).list(keys, Writer::key);
            case CompareDisk(var verifier, var disk, var edits) -> out.disk(verifier).disk(disk).u64(edits);
            case SurveySlots(var first) -> out.slot(first);
            case EndRound(var where, var key, var ballot) -> out.where(where).key(key).ballot(ballot);
            case VerifyRow(var where, var key) -> out.where(where).key(key);
            case ReportStorage(var report) -> out.storage(report);
            case Request.ReportUsage(var report) -> out.usage(report);
            case Request.ReportReads(var hashes) -> out.list(hashes, Writer::u64);
            case CheckUploads(var records, var silent) -> out.list(records, Writer::key).list(silent, Writer::id);
            case Request.SnapshotRequest about -> SnapshotCodec.write(about, out);
            case Request.SegmentRequest about -> SegmentCodec.write(about, out);
            case AskRelease(var disk) -> out.disk(disk);
            case AskView(var serving) -> out.u64(serving);
            case ForceRemoveDisks(var lost) -> out.list(lost, Writer::member);
            case ProbePath(var paddingBytes) -> out.padding(paddingBytes);
            case ListSlots(var requests) -> out.list(requests, new SubrequestCodec()::write);
            case ListKeys(var range, var limit, var expectedDigest, _, _) ->
                out.bytes(range.prefix()).bytes(range.from()).bytes(range.delimiter()).u16(range.foldedFrom())
                        .u16(limit).u64(expectedDigest);
            case WatchKeys(var behind, var watched, var expectedDigest) ->
                out.point(behind).list(watched.prefixes(), Writer::bytes).u64(expectedDigest);
        }
    }

    static Request read(RequestType type, Reader in) {
        return switch (type) {
            case HELLO -> new Hello(in.introduction());
            case PING -> new Ping(in.u64());
            case FIND_NODE -> new FindNode(in.id());
            case FIND_SLOT -> new FindSlot(in.slot());
            case PROPOSE_BOOTSTRAP -> new ProposeBootstrap(in.disk(), readNames(in), in.u8(), in.u8());
            case OFFER_BOOTSTRAP_RECORD -> new OfferBootstrapRecord(in.disk(), in.bootstrapRecord());
            case QUERY -> new Query(in.where(), in.key(), in.choice(Writer.BODIES));
            case PREPARE -> new Prepare(in.where(), in.key(), in.ballot(), in.choice(Writer.BODIES));
            case ACCEPT_IF -> new Request.AcceptIf(in.where(), in.key(), in.ballot(), in.stored());
            case ACCEPT -> new Accept(in.where(), in.key(), in.stored());
            case COMPARE_SLOTS -> new CompareSlots(in.list(CompareSlots.MAX_SLOTS, RequestCodec::readDigest));
            case LIST_ROWS -> new ListRows(in.where(), in.optional(Reader::key));
            case ASK_BOOTSTRAP_RECORD -> new AskBootstrapRecord();
            case PREPARE_RECONFIGURATION ->
                new PrepareReconfiguration(in.list(Request.MAX_BATCH, Reader::where), in.ballot());
            case ACCEPT_RECONFIGURATION ->
                new AcceptReconfiguration(in.list(Request.MAX_BATCH, Reader::where), in.decree());
            case ANNOUNCE_TRANSITIONS -> new AnnounceTransitions(in.list(Request.MAX_BATCH, Reader::slotTransition));
            case COMPARE_CONFIGURATIONS ->
                new CompareConfigurations(in.list(CompareConfigurations.MAX_GROUPS, Reader::u64));
            case PRE_COPY -> new PreCopy(in.list(Request.MAX_BATCH, Reader::where),
                    in.list(Configuration.MAX_MEMBERS, Reader::member));
            case LIST_STATE_TRANSFER -> new ListStateTransfer(in.slotTransition(), in.optional(Reader::key));
            case FETCH_RECORDS -> new FetchRecords(in.where(), in.list(Response.Rows.MAX_ROWS, Reader::key));
            case COMPARE_DISK -> new CompareDisk(in.disk(), in.disk(), in.u64());
            case ASK_ROUTING_TABLE -> new AskRoutingTable();
            case SURVEY_SLOTS -> new SurveySlots(in.slot());
            case ASK_VIEW -> new AskView(in.u64());
            case END_ROUND -> new EndRound(in.where(), in.key(), in.ballot());
            case VERIFY_ROW -> new VerifyRow(in.where(), in.key());
            case REPORT_STORAGE -> new ReportStorage(in.storage());
            case REPORT_USAGE -> new Request.ReportUsage(in.usage());
            case REPORT_READS -> new Request.ReportReads(in.list(Request.MAX_BATCH, Reader::u64));
            case CHECK_UPLOADS ->
                new CheckUploads(in.list(Request.MAX_BATCH, Reader::key), in.list(Request.MAX_BATCH, Reader::id));
            case HOLD_WRITES, KEEP_SNAPSHOT, DROP_SNAPSHOT, LIST_SNAPSHOT, QUERY_SNAPSHOT ->
                SnapshotCodec.read(type, in);
            case COMPARE_SEGMENTS, LIST_SEGMENTS -> SegmentCodec.read(type, in);
            case ASK_RELEASE -> new AskRelease(in.disk());
            case FORCE_REMOVE_DISKS -> new ForceRemoveDisks(in.list(Request.MAX_BATCH, Reader::member));
            case PROBE_PATH -> new ProbePath(in.padding());
            case LIST_SLOTS -> new ListSlots(in.list(ListSlots.MAX_REQUESTS, new SubrequestCodec()::read));
            case LIST_KEYS -> new ListKeys(new KeyRange(in.bytes(KeyRange.MAX_BYTES), in.bytes(KeyRange.MAX_BYTES),
                    in.bytes(KeyRange.MAX_BYTES), in.u16()), in.u16(), in.u64(), 0);
            case WATCH_KEYS -> new WatchKeys(in.point(), readPrefixes(in), in.u64());
        };
    }

    private static List<String> readNames(Reader in) {
        return in.list(BootstrapRecord.MAX_MEMBERS, name -> name.text(Introduction.MAX_NAME_BYTES));
    }

    private static KeyPrefixes readPrefixes(Reader in) {
        return new KeyPrefixes(in.list(KeyPrefixes.MOST, prefix -> prefix.bytes(Key.MAX_BYTES)));
    }

    private static void writeDigest(Writer out, SlotDigest digest) {
        out.where(digest.where()).u64(digest.digest());
    }

    private static SlotDigest readDigest(Reader in) {
        return new SlotDigest(in.where(), in.u64());
    }
}
