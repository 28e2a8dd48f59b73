package io.kadmos.dht.message;

import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Request.AcceptIf;
import io.kadmos.dht.message.Request.Hello;
import io.kadmos.dht.message.Request.ListKeys;
import io.kadmos.dht.message.Request.ListStateTransfer;
import io.kadmos.dht.message.Request.OfferBootstrapRecord;
import io.kadmos.dht.message.Request.Prepare;
import io.kadmos.dht.message.Response.AlreadyBootstrapped;
import io.kadmos.dht.message.Response.Blank;
import io.kadmos.dht.message.Response.Disagrees;
import io.kadmos.dht.message.Response.Disagrees.Cause;
import io.kadmos.dht.message.Response.KeysListed;
import io.kadmos.dht.message.Response.Pong;
import io.kadmos.dht.message.Response.Promised;
import io.kadmos.dht.message.Response.SlotsListed;
import io.kadmos.dht.message.Response.StateTransferPage;
import io.kadmos.dht.message.Response.Welcome;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.BootstrapFlags;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.ClosedTimestamp;
import io.kadmos.dht.record.RecordCodec;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.StorageReport;
import io.kadmos.dht.record.TraceContext;
import io.kadmos.dht.record.UsageReport;

/** Writes the {@link OptionalFields} of a message. */
final class OptionalFieldWriter {

    private OptionalFieldWriter() {}

    /** Writes the fields that are set. */
    static void write(Envelope envelope, Writer out) {
        switch (envelope.message()) {
            case Disagrees(var cause, _) when cause != Cause.OTHER ->
                out.u8(OptionalFields.TAG_CAUSE).u16(Byte.BYTES).u8(OptionalFields.CAUSES.indexOf(cause));
            case Pong(var wallMillis, var agreedMillis) when agreedMillis != wallMillis ->
                out.u8(OptionalFields.TAG_AGREED).u16(Long.BYTES).u64(agreedMillis);
            case Welcome(var who) -> writeIntroduction(who, out);
            case Hello(var who, var competitor) -> {
                writeIntroduction(who, out);
                if (competitor != null) {
                    out.u8(OptionalFields.TAG_COMPETITOR).u16(Byte.BYTES + competitor.address().length + Short.BYTES)
                            .endpoint(competitor);
                }
            }
            case Blank(_, var supported) -> writeFlags(supported, out);
            case OfferBootstrapRecord(_, var bootstrapRecord) -> writeFlags(bootstrapRecord.flags(), out);
            case AlreadyBootstrapped(var bootstrapRecord) -> writeFlags(bootstrapRecord.flags(), out);
            case ListKeys list -> write(list, out);
            case KeysListed listed -> write(listed, out);
            case ListStateTransfer list when list.isLong() -> out.u8(OptionalFields.TAG_LONG_PAGE).u16(0);
            case StateTransferPage page -> writePages(List.of(page), out);
            case SlotsListed(var replies) -> writePages(replies, out);
            case Prepare prepare -> write(prepare, out);
            case AcceptIf early -> write(early.requiredRows(), out);
            case Response.Current current when current.isConfirmed() -> out.u8(OptionalFields.TAG_CONFIRMED).u16(0);
            case Request.CompareSlots compare when compare.wantsEqual() ->
                out.u8(OptionalFields.TAG_EQUAL_SLOTS).u16(0);
            case Response.DifferingSlots(_, var equal) -> writeEqualSlots(equal, out);
            case Response.PreCopied copied when copied.isCopying() -> out.u8(OptionalFields.TAG_COPYING).u16(0);
            case Promised promised -> write(promised, out);
            case Request.AcceptAll all when all.keepsRows() -> out.u8(OptionalFields.TAG_KEEPS_ROWS).u16(0);
            case Response.Granted granted -> granted.records().forEach(record -> write(record, out));
            case Request.ReportStorage(var report) -> write(report, out);
            case Response.Storage(var report) -> write(report, out);
            case Request.ReportUsage(var report) -> write(report, out);
            case Response.Usage(var report) -> write(report, out);
            case Message _ -> {
                // It has no optional field of its own.
            }
        }
        TraceContext trace = envelope.trace();
        if (trace != null) {
            out.u8(OptionalFields.TAG_TRACE).u16(TraceContext.BYTES);
            out.u64(trace.traceHigh()).u64(trace.traceLow()).u64(trace.parent()).u8(trace.flags());
        }
    }

    private static void writeIntroduction(Introduction who, Writer out) {
        if (who.start() != 0) {
            out.u8(OptionalFields.TAG_START).u16(Long.BYTES).u64(who.start());
        }
        if (who.isRestored()) {
            out.u8(OptionalFields.TAG_RESTORED).u16(0);
        }
        if (!who.announcement().equals(Announcement.NONE)) {
            who.announcement().write(out.u8(OptionalFields.TAG_ANNOUNCEMENT));
        }
    }

    private static void writeFlags(BootstrapFlags flags, Writer out) {
        if (flags.bits() != 0) {
            out.u8(OptionalFields.TAG_BOOTSTRAP_FLAGS).u16(Short.BYTES).u16(flags.bits());
        }
    }

    private static void writeEqualSlots(List<Slot> equal, Writer out) {
        if (!equal.isEmpty()) {
            out.u8(OptionalFields.TAG_EQUAL_SLOTS).u16(equal.size() * Short.BYTES);
            equal.forEach(slot -> out.u16(slot.index()));
        }
    }

    private static void writePages(List<Response> responses, Writer out) {
        writeClosedTimestamp(responses.stream()
                .map(response -> response instanceof StateTransferPage page
                        ? page.closedTimestamp()
                        : ClosedTimestamp.NONE)
                .reduce(ClosedTimestamp::and).orElse(ClosedTimestamp.NONE), out);
        List<Long> fingerprints = responses.stream()
                .map(response -> response instanceof StateTransferPage page ? page.fingerprint() : 0L).toList();
        if (fingerprints.stream().anyMatch(fingerprint -> fingerprint != 0)) {
            out.u8(OptionalFields.TAG_FINGERPRINTS).u16(fingerprints.size() * Long.BYTES);
            fingerprints.forEach(out::u64);
        }
    }

    private static void writeClosedTimestamp(ClosedTimestamp closedTimestamp, Writer out) {
        if (!closedTimestamp.equals(ClosedTimestamp.NONE)) {
            out.u8(OptionalFields.TAG_CLOSED_TIMESTAMP).u16(2 * Long.BYTES).u64(closedTimestamp.kept())
                    .u64(closedTimestamp.broken());
        }
    }

    private static void write(ListKeys request, Writer out) {
        if (request.since() > 0) {
            out.u8(OptionalFields.TAG_SINCE).u16(Long.BYTES).u64(request.since());
        }
        Bytes before = request.range().before();
        if (before != null) {
            out.u8(OptionalFields.TAG_BEFORE).bytes(before);
        }
        if (request.wantsBodies()) {
            out.u8(OptionalFields.TAG_WANTS_BODIES).u16(0);
        }
        if (!request.omitted().isEmpty()) {
            out.u8(OptionalFields.TAG_OMITTED).u16(request.omitted().size() * Id.BYTES);
            request.omitted().forEach(out::id);
        }
    }

    private static void write(PromisedRecord record, Writer out) {
        out.u8(OptionalFields.TAG_PROMISED_RECORD).u16(Short.BYTES + RecordCodec.size(record.header()))
                .u16(record.index())
                .header(record.header());
    }

    private static void write(KeysListed response, Writer out) {
        BitSet confirmed = new BitSet();
        IntStream.range(0, response.rows().size()).filter(i -> response.rows().get(i).isConfirmed())
                .forEach(confirmed::set);
        if (!confirmed.isEmpty()) {
            out.u8(OptionalFields.TAG_CONFIRMED).bytes(Bytes.wrap(confirmed.toByteArray()));
        }
        for (int i = 0; i < response.rows().size(); i++) {
            Body body = response.rows().get(i).body();
            if (body != null) {
                out.u8(OptionalFields.TAG_BODY).u16(Short.BYTES + RecordCodec.size(body)).u16(i).body(body);
            }
        }
    }

    private static void write(Prepare request, Writer out) {
        if (request.wantsMediumBody()) {
            out.u8(OptionalFields.TAG_MEDIUM_BODY).u16(0);
        }
        write(request.requiredRows(), out);
    }

    private static void write(Promised response, Writer out) {
        if (response.wasAbsent()) {
            out.u8(OptionalFields.TAG_WAS_ABSENT).u16(0);
        }
        if (response.holdsRows()) {
            out.u8(OptionalFields.TAG_HOLDS_ROWS).u16(0);
        }
    }

    private static void write(List<RowBallot> required, Writer out) {
        for (RowBallot row : required) {
            out.u8(OptionalFields.TAG_REQUIRED_ROW).u16(Short.BYTES + row.key().length() + RecordCodec.BALLOT_BYTES);
            out.key(row.key()).ballot(row.accepted());
        }
    }

    private static void write(UsageReport report, Writer out) {
        if (report.refusing() != 0) {
            out.u8(OptionalFields.TAG_REFUSING).u16(Integer.BYTES).u32(report.refusing());
        }
    }

    private static void write(StorageReport report, Writer out) {
        if (report.marginBytes() > 0 || report.hasFaults()) {
            out.u8(OptionalFields.TAG_FAULTS).u16(OptionalFields.FAULTS_BYTES).u64(report.marginBytes())
                    .u32(report.faults().slotsWaitingForSpace())
                    .u32(report.faults().corruptKeys());
        }
    }
}
