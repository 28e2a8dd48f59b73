package io.kadmos.dht.message;

import io.kadmos.dht.message.Request.ListSlots;
import io.kadmos.dht.message.Response.Accepted;
import io.kadmos.dht.message.Response.AlreadyBootstrapped;
import io.kadmos.dht.message.Response.Blank;
import io.kadmos.dht.message.Response.Busy;
import io.kadmos.dht.message.Response.Corrupt;
import io.kadmos.dht.message.Response.Current;
import io.kadmos.dht.message.Response.DifferingSlots;
import io.kadmos.dht.message.Response.Disagrees;
import io.kadmos.dht.message.Response.DiskSeen;
import io.kadmos.dht.message.Response.DisksForceRemoved;
import io.kadmos.dht.message.Response.Downloading;
import io.kadmos.dht.message.Response.KeysChanged;
import io.kadmos.dht.message.Response.KeysListed;
import io.kadmos.dht.message.Response.Nodes;
import io.kadmos.dht.message.Response.NotActive;
import io.kadmos.dht.message.Response.PathProbed;
import io.kadmos.dht.message.Response.Pong;
import io.kadmos.dht.message.Response.PreCopied;
import io.kadmos.dht.message.Response.Preempted;
import io.kadmos.dht.message.Response.Promised;
import io.kadmos.dht.message.Response.ReconfigurationVerdicts;
import io.kadmos.dht.message.Response.Records;
import io.kadmos.dht.message.Response.Released;
import io.kadmos.dht.message.Response.RoundEnded;
import io.kadmos.dht.message.Response.RoutingTable;
import io.kadmos.dht.message.Response.Rows;
import io.kadmos.dht.message.Response.SalvagedRows;
import io.kadmos.dht.message.Response.SlotFound;
import io.kadmos.dht.message.Response.SlotStatuses;
import io.kadmos.dht.message.Response.SlotsListed;
import io.kadmos.dht.message.Response.StateTransferPage;
import io.kadmos.dht.message.Response.Storage;
import io.kadmos.dht.message.Response.Surveyed;
import io.kadmos.dht.message.Response.Transitions;
import io.kadmos.dht.message.Response.Unsupported;
import io.kadmos.dht.message.Response.View;
import io.kadmos.dht.message.Response.Welcome;
import io.kadmos.dht.message.Response.WrongEpoch;
import io.kadmos.dht.record.ClosedTimestamp;
import io.kadmos.dht.record.FeatureSet;
import io.kadmos.dht.record.KeyEntry;
import io.kadmos.dht.record.KeyRange;

/** Writes and reads the fields of each response type, in order. */
final class ResponseCodec {

    private static final int MAX_REASON_BYTES = 3 * Disagrees.MAX_REASON;

    private ResponseCodec() {}

    static void write(Response response, Writer out) {
        switch (response) {
            case Welcome(var who) -> out.introduction(who);
            case Pong(var wallMillis, _) -> out.u64(wallMillis);
            case PathProbed(var paddingBytes) -> out.padding(paddingBytes);
            case DiskSeen(var edits) -> out.u64(edits);
            case Nodes(var closest) -> out.list(closest, Writer::contact);
            case SlotFound(var transition, var closest) ->
                out.optional(transition, Writer::transition).list(closest, Writer::contact);
            case Blank(var disk, _) -> out.disk(disk);
            case AlreadyBootstrapped(var bootstrapRecord) -> out.bootstrapRecord(bootstrapRecord);
            case Disagrees(_, var reason) -> out.text(reason);
            case Current(var header, var body) ->
                out.optional(header, Writer::header).optional(body, Writer::body);
            case Promised(var header, var body, var full, _, _) ->
                out.optional(header, Writer::header).optional(body, Writer::body).flag(full);
            case DifferingSlots(var slots) -> out.list(slots, Writer::slot);
            case Rows(var rows, var more) -> out.list(rows, ResponseCodec::writeRow).flag(more);
            case SalvagedRows(var rows, var more) -> out.list(rows, ResponseCodec::writeRow).flag(more);
            case Preempted(var promised) -> out.ballot(promised);
            case ReconfigurationVerdicts(var verdicts) -> out.list(verdicts, VerdictCodec::write);
            case SlotStatuses(var statuses) -> out.list(statuses, ResponseCodec::writeStatus);
            case Transitions(var transitions, var more) ->
                out.list(transitions, Writer::slotTransition).flag(more);
            case PreCopied(var slots) -> out.list(slots, Writer::slot);
            case StateTransferPage(var active, var rows, var corrupt, var more, _, _) ->
                out.flag(active).list(rows, ResponseCodec::writeRow).list(corrupt, Writer::key).flag(more);
            case SlotsListed(var replies) -> out.list(replies, ResponseCodec::writeResponseBody);
            case KeysListed(var served, var rows, var until) ->
                out.optional(served, (writer, slots) -> writer.list(slots, Writer::where))
                        .list(rows, ResponseCodec::writeEntry).optional(until, Writer::bytes);
            case KeysChanged(var changes) -> writeChanges(out, changes);
            case Records(var records) -> out.list(records, ResponseCodec::writeRecord);
            case RoutingTable(var report) -> RoutingReportCodec.write(out, report);
            case Surveyed(var slots) -> out.list(slots, ResponseCodec::writeSurvey);
            case WrongEpoch(var newer) -> out.transition(newer);
            case Storage(var report) -> out.storage(report);
            case Response.Usage(var report) -> out.usage(report);
            case Downloading(var records) -> out.list(records, Writer::key);
            case Response.SnapshotResponse about -> SnapshotCodec.write(about, out);
            case Response.DifferingSegments differing -> SegmentCodec.write(differing, out);
            case View view -> writeView(view, out);
            case Accepted(), RoundEnded(), Released(), Response.ReadsRecorded(), DisksForceRemoved() -> {
                // These have no fields.
            }
            case NotActive(), Corrupt(), Busy(), Unsupported(), Response.Declined() -> {
                // These rejections have no fields either.
            }
        }
    }

    static Response read(ResponseType type, Reader in) {
        return switch (type) {
            case WELCOME -> new Welcome(in.introduction());
            case PONG -> new Pong(in.u64());
            case PATH_PROBED -> new PathProbed(in.padding());
            case NODES -> new Nodes(in.list(Response.MAX_CONTACTS, Reader::contact));
            case SLOT_FOUND -> new SlotFound(in.optional(Reader::transition),
                    in.list(Response.MAX_CONTACTS, Reader::contact));
            case BLANK -> new Blank(in.disk(), FeatureSet.NONE);
            case ALREADY_BOOTSTRAPPED -> new AlreadyBootstrapped(in.bootstrapRecord());
            case DISAGREES -> new Disagrees(in.text(MAX_REASON_BYTES));
            case CURRENT -> new Current(in.optional(Reader::header), in.optional(Reader::body));
            case PROMISED -> new Promised(in.optional(Reader::header), in.optional(Reader::body), in.flag());
            case ACCEPTED -> new Accepted();
            case DIFFERING_SLOTS -> new DifferingSlots(in.list(Request.CompareSlots.MAX_SLOTS, Reader::slot));
            case ROWS -> new Rows(in.list(Rows.MAX_ROWS, ResponseCodec::readRow), in.flag());
            case SALVAGED_ROWS ->
                new SalvagedRows(in.list(Rows.MAX_ROWS, ResponseCodec::readRow), in.flag());
            case RECONFIGURATION_VERDICTS ->
                new ReconfigurationVerdicts(in.list(Request.MAX_BATCH, VerdictCodec::read));
            case SLOT_STATUSES -> new SlotStatuses(in.list(Request.MAX_BATCH, ResponseCodec::readStatus));
            case TRANSITIONS -> new Transitions(in.list(Request.MAX_BATCH, Reader::slotTransition), in.flag());
            case PRE_COPIED -> new PreCopied(in.list(Request.MAX_BATCH, Reader::slot));
            case STATE_TRANSFER_PAGE -> readTransferPage(in);
            case RECORDS -> new Records(in.list(Rows.MAX_ROWS, ResponseCodec::readRecord));
            case SLOTS_LISTED -> new SlotsListed(in.list(ListSlots.MAX_REQUESTS, ResponseCodec::readResponseBody));
            case KEYS_LISTED -> readKeys(in);
            case KEYS_CHANGED -> new KeysChanged(readChanges(in));
            case DISK_SEEN -> new DiskSeen(in.u64());
            case ROUTING_TABLE -> new RoutingTable(RoutingReportCodec.read(in));
            case SURVEYED -> new Surveyed(in.list(Request.MAX_BATCH, ResponseCodec::readSurvey));
            case DECLINED -> new Response.Declined();
            case ROUND_ENDED -> new RoundEnded();
            case STORAGE -> new Storage(in.storage());
            case USAGE -> new Response.Usage(in.usage());
            case READS_RECORDED -> new Response.ReadsRecorded();
            case DOWNLOADING -> new Downloading(in.list(Request.MAX_BATCH, Reader::key));
            case RELEASED -> new Released();
            case WRITES_HELD, SNAPSHOT_KEPT, SNAPSHOT_LISTED -> SnapshotCodec.read(type, in);
            case DIFFERING_SEGMENTS -> SegmentCodec.readDiffering(in);
            case VIEW -> readView(in);
            case DISKS_FORCE_REMOVED -> new DisksForceRemoved();
            case PREEMPTED -> new Preempted(in.ballot());
            case WRONG_EPOCH -> new WrongEpoch(in.transition());
            case NOT_ACTIVE -> new NotActive();
            case CORRUPT -> new Corrupt();
            case BUSY -> new Busy();
            case UNSUPPORTED -> new Unsupported();
        };
    }

    private static StateTransferPage readTransferPage(Reader in) {
        return new StateTransferPage(in.flag(), in.list(StateTransferPage.MAX_ROWS, ResponseCodec::readRow),
                in.list(StateTransferPage.MAX_ROWS, Reader::key), in.flag(), ClosedTimestamp.NONE);
    }

    private static KeysListed readKeys(Reader in) {
        return new KeysListed(in.optional(slots -> slots.list(Request.CompareSlots.MAX_SLOTS, Reader::where)),
                in.list(KeysListed.MAX_ROWS, ResponseCodec::readEntry),
                in.optional(until -> until.bytes(KeyRange.MAX_BYTES)));
    }

    private static void writeResponseBody(Writer out, Response reply) {
        write(reply, out.u8(reply.type().code()));
    }

    private static Response readResponseBody(Reader in) {
        ResponseType type = ResponseType.ofCode(in.u8());
        return switch (type) {
            case ROWS, SALVAGED_ROWS, STATE_TRANSFER_PAGE, WRONG_EPOCH, NOT_ACTIVE, BUSY, UNSUPPORTED -> read(type, in);
            default -> throw new IllegalArgumentException(type.typeName() + " is not a response with rows");
        };
    }

    private static void writeRow(Writer out, RowDigest row) {
        out.key(row.key()).ballot(row.accepted());
    }

    private static RowDigest readRow(Reader in) {
        return new RowDigest(in.key(), in.ballot());
    }

    private static void writeEntry(Writer out, KeyEntry entry) {
        out.key(entry.key()).optional(entry.summary(), Writer::summary);
    }

    private static KeyEntry readEntry(Reader in) {
        return new KeyEntry(in.key(), in.optional(Reader::summary));
    }

    private static void writeChanges(Writer out, KeyChanges changes) {
        out.point(changes.upTo()).flag(changes.continues()).u64(changes.until())
                .optional(changes.served(), (writer, slots) -> writer.list(slots, Writer::where))
                .list(changes.rows(), ResponseCodec::writeEntry);
    }

    private static KeyChanges readChanges(Reader in) {
        return new KeyChanges(in.point(), in.flag(), in.u64(),
                in.optional(slots -> slots.list(Request.CompareSlots.MAX_SLOTS, Reader::where)),
                in.list(KeyChanges.MAX_ROWS, ResponseCodec::readEntry));
    }

    private static void writeStatus(Writer out, SlotStatus status) {
        out.where(status.where()).flag(status.active());
    }

    private static SlotStatus readStatus(Reader in) {
        return new SlotStatus(in.where(), in.flag());
    }

    private static void writeSurvey(Writer out, SlotSurvey survey) {
        out.slot(survey.slot()).transition(survey.transition()).choice(Writer.REPLICAS, survey.replica())
                .u32(survey.replicaEpoch());
    }

    private static SlotSurvey readSurvey(Reader in) {
        return new SlotSurvey(in.slot(), in.transition(), in.choice(Writer.REPLICAS), in.u32());
    }

    private static void writeRecord(Writer out, KeyedRecord keyed) {
        out.key(keyed.key()).stored(keyed.record());
    }

    private static KeyedRecord readRecord(Reader in) {
        return new KeyedRecord(in.key(), in.stored());
    }

    private static void writeView(View view, Writer out) {
        out.u64(view.placement()).flag(view.isFull())
                .optional(view.serving(), (writer, serving) -> writer.list(serving, Writer::member))
                .list(view.unreachable(), Writer::id);
    }

    private static View readView(Reader in) {
        return new View(in.u64(), in.flag(), in.optional(reader -> reader.list(View.MAX_NODES, Reader::member)),
                in.list(View.MAX_NODES, Reader::id));
    }
}
