package io.kadmos.dht.message;

import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.BootstrapFlags;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.ChangePoint;
import io.kadmos.dht.record.ClosedTimestamp;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Decree;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.KeyEntry;
import io.kadmos.dht.record.KeyPrefixes;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeProfile;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.PrefixUsage;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.Safeguards;
import io.kadmos.dht.record.Segments;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.record.SlotTransition;
import io.kadmos.dht.record.SnapshotRow;
import io.kadmos.dht.record.StorageReport;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Summary;
import io.kadmos.dht.record.UsageReport;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.status.RoutingReport;

/** Generates valid messages of every type with random contents, including sizes at their limits. */
@SuppressWarnings("checkstyle:RegexpSingleline") // one generator for each message, which share their parts
public final class RandomMessages {

    private final RandomGenerator random;

    public RandomMessages(RandomGenerator random) {
        this.random = random;
    }

    Envelope envelope(Message message) {
        return new Envelope(random.nextLong(), random.nextInt(3_600_001), reading(), message, null,
                random.nextBoolean());
    }

    /** One message of every type. */
    List<Message> ofEveryType() {
        List<Message> all = new ArrayList<>(requests());
        all.addAll(responses());
        all.addAll(List.of(new Response.WritesHeld(random.nextLong(), maybe(() -> list(500, this::where))),
                new Response.DifferingSegments(random.nextBoolean(), segments()),
                new Request.ScanRecords(where(), random.nextBoolean() ? key() : null),
                new Response.RecordsScanned(list(4, () -> new KeyedRecord(key(), stored())), random.nextBoolean()),
                new Request.PrepareAll(list(20, () -> new Request.Prepare(where(), key(), ballot(), bodies()))),
                new Request.AcceptAll(list(4, () -> new Request.Accept(where(), key(), stored()))),
                new Response.Granted(list(20, random::nextBoolean)),
                new Response.Granted(List.of(true, false), List.of(new PromisedRecord(1, header()))),
                new Request.CheckReplicas(id()), new Response.ReplicasChecked(list(500, this::where)),
                new Response.SnapshotKept(), new Response.SnapshotListed(
                        list(4, () -> new SnapshotRow(key(), ballot(), maybe(this::stored))), maybe(this::key))));
        return all;
    }

    /** An encoded request of every type. */
    public List<byte[]> encodedRequests() {
        MessageCodec codec = new MessageCodec();
        return requests().stream().map(each -> codec.encode(envelope(each))).toList();
    }

    private List<Message> requests() {
        return List.of(
                new Request.Hello(introduction(), maybe(this::endpoint)),
                new Request.Ping(random.nextLong()),
                new Request.FindNode(id()),
                new Request.FindSlot(slot()),
                new Request.ProposeBootstrap(disk(), list(BootstrapRecord.MAX_MEMBERS, () -> text(253)),
                        random.nextInt(256),
                        random.nextInt(256)),
                new Request.OfferBootstrapRecord(disk(), bootstrapRecord()),
                new Request.AskBootstrapRecord(),
                new Request.Query(where(), key(), bodies()),
                new Request.Prepare(where(), key(), ballot(), bodies(), random.nextBoolean(), requiredRows()),
                new Request.Accept(where(), key(), stored()),
                new Request.CompareSlots(list(500, this::digest), random.nextBoolean()),
                new Request.ListRows(where(), maybe(this::key)),
                new Request.PrepareReconfiguration(list(Request.MAX_BATCH, this::where), ballot()),
                new Request.AcceptReconfiguration(list(Request.MAX_BATCH, this::where), decree()),
                new Request.AnnounceTransitions(list(20, this::slotTransition)),
                new Request.CompareConfigurations(list(Request.CompareConfigurations.MAX_GROUPS, random::nextLong)),
                new Request.PreCopy(list(Request.MAX_BATCH, this::where), members(Configuration.MAX_MEMBERS)),
                new Request.ListStateTransfer(slotTransition(), maybe(this::key), random.nextBoolean()),
                new Request.FetchRecords(where(), list(20, this::key)),
                new Request.CompareDisk(disk(), disk(), random.nextLong(Long.MAX_VALUE)),
                new Request.AskRoutingTable(),
                new Request.SurveySlots(slot()),
                new Request.AcceptIf(where(), key(), ballot(), stored(), requiredRows()),
                new Request.EndRound(where(), key(), ballot()),
                new Request.VerifyRow(where(), key()),
                new Request.ReportStorage(storage()),
                new Request.ReportUsage(usage()), new Request.ReportReads(list(5, random::nextLong)),
                new Request.CheckUploads(list(5, this::key), list(5, this::id)),
                new Request.HoldWrites(random.nextLong()), new Request.KeepSnapshot(random.nextLong()),
                new Request.DropSnapshot(random.nextLong()),
                new Request.ListSnapshot(random.nextLong(), slot(), maybe(this::key), text(9), random.nextBoolean()),
                new Request.CompareSegments(slotTransition(), List.of(random.nextLong(), random.nextLong())),
                new Request.ListSegments(slotTransition(), segments(), maybe(this::key)),
                new Request.QuerySnapshot(random.nextLong(), key(), bodies()),
                new Request.AskRelease(disk()),
                new Request.AskView(random.nextLong()),
                new Request.ForceRemoveDisks(list(Request.MAX_BATCH, this::member)),
                new Request.ProbePath(random.nextInt(1 << 16)),
                new Request.ListSlots(subrequests()),
                new Request.ListKeys(KeyRange.of(text(9), text(9)).from(bytes(size(KeyRange.MAX_BYTES)))
                        .before(text(9)),
                        1 + random.nextInt(Response.KeysListed.MAX_VALUES), random.nextLong(), reading(),
                        random.nextBoolean(), list(5, this::id)),
                new Request.WatchKeys(new ChangePoint(random.nextLong(), random.nextLong()),
                        new KeyPrefixes(list(KeyPrefixes.MAX_PREFIXES, () -> bytes(size(9)))), random.nextLong()));
    }

    /** Includes adjacent requests with the same members. */
    private Segments segments() {
        return new Segments(BitSet.valueOf(random.longs(random.nextInt(Segments.COUNT / Long.SIZE + 1)).toArray()));
    }

    private List<Request.RowsRequest> subrequests() {
        SlotTransition transfer = slotTransition();
        return List.of(new Request.ListRows(where(), maybe(this::key)),
                new Request.ListStateTransfer(slotTransition(), maybe(this::key)),
                new Request.ListStateTransfer(transfer, maybe(this::key)),
                new Request.ListStateTransfer(new SlotTransition(slot(), transfer.transition()), maybe(this::key)),
                new Request.ListRows(where(), null), new Request.ListStateTransfer(transfer, null));
    }

    private List<Message> responses() {
        return List.of(
                new Response.Welcome(introduction()),
                new Response.Pong(random.nextLong(), random.nextLong()),
                new Response.Nodes(list(Response.MAX_CONTACTS, this::contact)),
                new Response.SlotFound(maybe(this::transition), list(Response.MAX_CONTACTS, this::contact)),
                new Response.Blank(disk(), flags()),
                new Response.AlreadyBootstrapped(bootstrapRecord()),
                new Response.Disagrees(OptionalFields.CAUSES.get(random.nextInt(OptionalFields.CAUSES.size())),
                        text(500)),
                new Response.Current(maybe(this::header), maybe(this::body), random.nextBoolean()),
                new Response.Promised(maybe(this::header), maybe(this::body), random.nextBoolean(),
                        random.nextBoolean(), random.nextBoolean()),
                new Response.Accepted(),
                new Response.DifferingSlots(list(500, this::slot), list(500, this::slot)),
                new Response.Rows(list(Response.Rows.MAX_ROWS, () -> new RowDigest(key(), ballot())),
                        random.nextBoolean()),
                new Response.SalvagedRows(list(Response.Rows.MAX_ROWS, () -> new RowDigest(key(), ballot())),
                        random.nextBoolean()),
                new Response.ReconfigurationVerdicts(list(20, this::verdict)),
                new Response.SlotStatuses(list(20, () -> new SlotStatus(where(), random.nextBoolean()))),
                new Response.Transitions(list(20, this::slotTransition), random.nextBoolean()),
                new Response.PreCopied(list(Request.MAX_BATCH, this::slot), random.nextBoolean()),
                handover(),
                new Response.Records(list(4, () -> new KeyedRecord(key(), stored()))),
                new Response.DiskSeen(random.nextLong(Long.MAX_VALUE)),
                new Response.RoutingTable(new RoutingReport(id(), list(8, this::bucket))),
                new Response.Surveyed(list(20, this::survey)),
                new Response.RoundEnded(), new Response.Declined(),
                new Response.Storage(storage()), new Response.Downloading(list(5, this::key)),
                new Response.Usage(usage()), new Response.ReadsRecorded(), new Response.Released(),
                new Response.View(random.nextLong(), random.nextBoolean(), maybe(() -> list(20, this::member)),
                        list(20, this::id)),
                new Response.DisksForceRemoved(),
                new Response.PathProbed(random.nextInt(1 << 16)),
                new Response.KeysListed(maybe(() -> list(500, this::where)),
                        list(20, this::listedRow),
                        maybe(() -> bytes(size(KeyRange.MAX_BYTES)))),
                new Response.KeysChanged(new KeyChanges(new ChangePoint(random.nextLong(), random.nextLong()),
                        random.nextBoolean(), reading(), maybe(() -> list(500, this::where)),
                        list(20, () -> new KeyEntry(key(), maybe(() -> Summary.of(stored())))))),
                new Response.SlotsListed(List.of(handover(), new Response.WrongEpoch(transition()))),
                new Response.Preempted(ballot()),
                new Response.WrongEpoch(transition()),
                new Response.NotActive(),
                new Response.Corrupt(),
                new Response.Busy(),
                new Response.Unsupported());
    }

    private RoutingReport.Bucket bucket() {
        return new RoutingReport.Bucket("01".repeat(random.nextInt(80)), list(5, this::entry), list(5, this::entry),
                Instant.ofEpochMilli(random.nextLong()));
    }

    private RoutingReport.Entry entry() {
        return new RoutingReport.Entry(text(253), id(), endpoint(),
                Writer.STATES.get(random.nextInt(Writer.STATES.size())));
    }

    private SlotSurvey survey() {
        return new SlotSurvey(slot(), transition(), Writer.REPLICAS.get(random.nextInt(Writer.REPLICAS.size())),
                random.nextInt());
    }

    private Introduction introduction() {
        return new Introduction(text(253), disk(), random.nextLong(Long.MAX_VALUE), endpoint(), maybe(this::id),
                Writer.STATES.get(random.nextInt(Writer.STATES.size())), random.nextLong(), text(63),
                random.nextInt(4) == 0 ? 0 : random.nextLong(), random.nextBoolean(), announcement());
    }

    private Announcement announcement() {
        NodeProfile profile = new NodeProfile(random.nextInt(256),
                List.of(NodeProfile.Rule.values()).get(random.nextInt(NodeProfile.Rule.values().length)),
                maybe(() -> "z" + text(62)));
        return random.nextInt(4) == 0
                ? Announcement.NONE
                : new Announcement(profile.with(new Safeguards(random.nextInt(256))));
    }

    private BootstrapFlags flags() {
        return random.nextBoolean() ? BootstrapFlags.NONE : new BootstrapFlags(random.nextInt(1 << 16));
    }

    private StorageReport storage() {
        return new StorageReport(random.nextLong() >>> 1, random.nextLong() >>> 1, random.nextLong() >>> 1,
                random.nextInt(3), new StorageReport.Faults(random.nextInt(3), random.nextInt(3)));
    }

    private Id id() {
        return new Id(random.nextLong(), random.nextLong(), random.nextInt());
    }

    private Key key() {
        return Key.of("k" + text(Key.MAX_BYTES - 1));
    }

    private DiskId disk() {
        return new DiskId(random.nextLong(), random.nextLong());
    }

    private Endpoint endpoint() {
        return Endpoint.of(bytes(random.nextBoolean() ? 4 : 16).array(), 1 + random.nextInt(0xffff));
    }

    private Contact contact() {
        return new Contact(id(), endpoint());
    }

    private Slot slot() {
        return new Slot(random.nextInt(0x10000));
    }

    private SlotEpoch where() {
        return new SlotEpoch(slot(), random.nextInt());
    }

    private List<RowBallot> requiredRows() {
        return list(RowBallot.MAX_PER_REQUEST, () -> new RowBallot(key(), ballot()));
    }

    private BodyInclusion bodies() {
        return random.nextBoolean() ? BodyInclusion.ALWAYS : BodyInclusion.IF_SMALL;
    }

    private long reading() {
        return random.nextLong(HybridClock.MAX_READING + 1);
    }

    private Ballot ballot() {
        return new Ballot(random.nextInt(), reading(), random.nextLong());
    }

    private Version version() {
        return new Version(reading(), random.nextLong());
    }

    private WriteHistory history() {
        List<AppliedOp> newest = list(WriteHistory.REMEMBERED,
                () -> new AppliedOp(new OpId(random.nextLong(), random.nextLong()), version(), random.nextBoolean(),
                        random.nextInt(1, AppliedOp.MAX_WRITES + 1)));
        return new WriteHistory(newest.stream().mapToInt(AppliedOp::writes).sum() + random.nextLong(1L << 40),
                random.nextInt(), newest);
    }

    private RecordHeader header() {
        boolean tombstone = random.nextBoolean();
        long expiresAtMillis = tombstone || random.nextBoolean() ? RecordHeader.NEVER : random.nextLong(1L << 46);
        return new RecordHeader(ballot(), version(), tombstone, expiresAtMillis, history());
    }

    private Body body() {
        String contentEncoding = random.nextBoolean() ? ascii(Body.MAX_CONTENT_ENCODING) : Body.NOT_ENCODED;
        return new Body(ascii(Body.MAX_CONTENT_TYPE), contentEncoding, bytes(size(3_000)));
    }

    private StoredRecord stored() {
        RecordHeader header = header();
        return new StoredRecord(header, header.tombstone() ? Body.NONE : body());
    }

    private Response.StateTransferPage handover() {
        List<RowDigest> rows = list(20, () -> new RowDigest(key(), ballot()));
        return new Response.StateTransferPage(random.nextBoolean(), rows, list(20, this::key),
                !rows.isEmpty() && random.nextBoolean(), new ClosedTimestamp(ballot().hlc(), ballot().hlc()),
                random.nextLong());
    }

    private ReconfigurationVerdict verdict() {
        return switch (random.nextInt(4)) {
            case 0 -> new ReconfigurationVerdict.Granted(slot(), maybe(this::decree));
            case 1 -> new ReconfigurationVerdict.Preempted(slot(), ballot());
            case 2 -> new ReconfigurationVerdict.Moved(slot(), transition());
            default -> new ReconfigurationVerdict.NoVote(slot());
        };
    }

    private Decree decree() {
        return new Decree(ballot(), members(Configuration.MAX_MEMBERS));
    }

    private SlotTransition slotTransition() {
        return new SlotTransition(slot(), transition());
    }

    private ConfigurationTransition transition() {
        int epoch = random.nextInt(1, Integer.MAX_VALUE);
        Configuration previous = new Configuration(epoch - 1, members(Configuration.MAX_MEMBERS));
        return new ConfigurationTransition(random.nextBoolean() ? previous : null,
                new Configuration(epoch, members(Configuration.MAX_MEMBERS)));
    }

    private BootstrapRecord bootstrapRecord() {
        return new BootstrapRecord(members(BootstrapRecord.MAX_MEMBERS), 1 + random.nextInt(Configuration.MAX_MEMBERS),
                new SlotSpace(1 + random.nextInt(16)));
    }

    private List<Member> members(int limit) {
        List<Member> members = new ArrayList<>(list(limit - 1, this::member));
        members.add(member());
        return members;
    }

    private Member member() {
        return new Member(id(), disk());
    }

    private String ascii(int limit) {
        return random.ints(size(limit), 0x20, 0x7f)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    /** A string of at most the given number of UTF-8 bytes. Some strings contain non-ASCII characters. */
    private String text(int limitBytes) {
        return random.nextBoolean() ? ascii(limitBytes) : "ü€".repeat(size(limitBytes / 5));
    }

    private Bytes bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    private <T> List<T> list(int limit, Supplier<T> element) {
        List<T> list = new ArrayList<>();
        int size = size(limit);
        while (list.size() < size) {
            list.add(element.get());
        }
        return list;
    }

    private <T> @Nullable T maybe(Supplier<T> value) {
        return random.nextBoolean() ? value.get() : null;
    }

    /** A random size that is often the minimum or the maximum. */
    private int size(int limit) {
        return switch (random.nextInt(4)) {
            case 0 -> 0;
            case 1 -> limit;
            default -> random.nextInt(limit + 1);
        };
    }

    private UsageReport usage() {
        return plainUsage().withRefusing(random.nextBoolean() ? 0 : random.nextInt());
    }

    private UsageReport plainUsage() {
        return new UsageReport(random.nextLong(), random.nextInt(4097),
                list(5, () -> new PrefixUsage(random.nextLong(), random.nextLong(), random.nextLong())),
                random.nextBoolean(), random.nextBoolean());
    }

    private SlotDigest digest() {
        return new SlotDigest(where(), random.nextLong());
    }

    private KeyEntry listedRow() {
        StoredRecord stored = stored();
        return !stored.header().tombstone() && KeyEntry.isListable(stored.body()) && random.nextBoolean()
                ? new KeyEntry(key(), Summary.of(stored), stored.body(), random.nextBoolean())
                : new KeyEntry(key(), maybe(() -> Summary.of(stored)));
    }
}
