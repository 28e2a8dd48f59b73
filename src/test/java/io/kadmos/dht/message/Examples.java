package io.kadmos.dht.message;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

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
import io.kadmos.dht.record.KeyEntry;
import io.kadmos.dht.record.KeyPrefixes;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.PrefixUsage;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.ReplicaState;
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

/** One message of every type. The messages must never change, because the golden files contain their bytes. */
final class Examples {

    private static final DiskId DISK = new DiskId(0x0123456789abcdefL, 0xfedcba9876543210L);
    private static final Id NODE = Id.ofNode("golden", "node-1");
    private static final Endpoint ENDPOINT = Endpoint.of(new byte[]{10, 0, 0, 1}, 7400);
    private static final Key KEY = Key.of("grüße/1");
    private static final Slot SLOT = new Slot(0xabc);
    private static final SlotEpoch WHERE = new SlotEpoch(SLOT, 7);
    private static final Ballot BALLOT = new Ballot(7, 0x0190_0000_0000_0001L, 0x1122334455667788L);
    private static final Version VERSION = new Version(0x0190_0000_0000_0000L, 0x99aabbccddeeff00L);
    private static final WriteHistory WRITE_HISTORY = new WriteHistory(12, 6,
            List.of(new AppliedOp(new OpId(1, 2), VERSION, true)));
    private static final RecordHeader HEADER = new RecordHeader(BALLOT, VERSION, false, 1_700_000_000_000L,
            WRITE_HISTORY);
    private static final Body BODY = new Body("text/plain", Bytes.wrap("hello".getBytes(StandardCharsets.US_ASCII)));
    private static final Member MEMBER = new Member(NODE, DISK);
    private static final Configuration CONFIGURATION = new Configuration(7, List.of(MEMBER));
    private static final ConfigurationTransition TRANSITION = new ConfigurationTransition(
            new Configuration(6, List.of(MEMBER)), CONFIGURATION);
    private static final Decree DECREE = new Decree(Decree.ballot(0x0190_0000_0000_0001L, 5), List.of(MEMBER));
    private static final BootstrapRecord BOOTSTRAP_RECORD = new BootstrapRecord(List.of(MEMBER), 3, SlotSpace.DEFAULT);
    private static final Contact CONTACT = new Contact(NODE, ENDPOINT);
    private static final Introduction INTRODUCTION = new Introduction("node-1", DISK, 3, ENDPOINT, NODE,
            NodeState.ACTIVE, 1_700_000_000_000L, "0.1.0", 0, false, Announcement.NONE);

    private static final UsageReport USAGE = new UsageReport(1, 2, List.of(new PrefixUsage(3, 5, 4)), true, false);

    private Examples() {}

    static List<Message> all() {
        List<Message> all = new ArrayList<>(requests());
        all.addAll(responses());
        return all;
    }

    private static List<Message> requests() {
        return List.of(
                new Request.Hello(INTRODUCTION),
                new Request.Ping(1_700_000_000_000L),
                new Request.FindNode(NODE),
                new Request.FindSlot(SLOT),
                new Request.ProposeBootstrap(DISK, List.of("node-1", "node-2"), 3, 12),
                new Request.OfferBootstrapRecord(DISK, BOOTSTRAP_RECORD),
                new Request.AskBootstrapRecord(),
                new Request.Query(WHERE, KEY, BodyInclusion.IF_SMALL),
                new Request.Prepare(WHERE, KEY, BALLOT, BodyInclusion.ALWAYS),
                new Request.Accept(WHERE, KEY, new StoredRecord(HEADER, BODY)),
                new Request.CompareSlots(List.of(new SlotDigest(WHERE, 0x0102030405060708L))),
                new Request.ListRows(WHERE, KEY),
                new Request.PrepareReconfiguration(List.of(WHERE), Decree.ballot(0x0190_0000_0000_0001L, 5)),
                new Request.AcceptReconfiguration(List.of(WHERE), DECREE),
                new Request.AnnounceTransitions(List.of(new SlotTransition(SLOT, TRANSITION))),
                new Request.CompareConfigurations(List.of(0x0102030405060708L)),
                new Request.PreCopy(List.of(WHERE), List.of(MEMBER)),
                new Request.CompareSegments(new SlotTransition(SLOT, TRANSITION), List.of(1L, -2L)),
                new Request.ListSegments(new SlotTransition(SLOT, TRANSITION), Segments.matching(i -> i == 9), KEY),
                new Request.ListStateTransfer(new SlotTransition(SLOT, TRANSITION), KEY),
                new Request.FetchRecords(WHERE, List.of(KEY)),
                new Request.CompareDisk(DISK, new DiskId(1, 2), 0x0102030405060708L),
                new Request.AskRoutingTable(),
                new Request.SurveySlots(SLOT),
                new Request.AcceptIf(WHERE, KEY, BALLOT, new StoredRecord(HEADER, BODY)),
                new Request.EndRound(WHERE, KEY, BALLOT),
                new Request.VerifyRow(WHERE, KEY),
                new Request.ReportStorage(new StorageReport(3, 2, 1)),
                new Request.ReportUsage(USAGE),
                new Request.ReportReads(List.of(0x0102030405060708L)),
                new Request.CheckUploads(List.of(KEY), List.of(NODE)),
                new Request.HoldWrites(0x0102030405060708L), new Request.KeepSnapshot(9), new Request.DropSnapshot(9),
                new Request.CheckReplicas(new Id(1, 2, 3)), new Request.ScanRecords(WHERE, KEY),
                new Request.PrepareAll(List.of(new Request.Prepare(WHERE, KEY, BALLOT, BodyInclusion.ALWAYS))),
                new Request.AcceptAll(List.of(new Request.Accept(WHERE, KEY, new StoredRecord(HEADER, BODY)))),
                new Request.ListSnapshot(9, SLOT, KEY, "a/", true),
                new Request.QuerySnapshot(9, KEY, BodyInclusion.IF_SMALL),
                new Request.AskRelease(DISK),
                new Request.AskView(0x0102030405060708L),
                new Request.ForceRemoveDisks(List.of(MEMBER)),
                new Request.ProbePath(5),
                new Request.ListSlots(List.of(new Request.ListRows(WHERE, KEY))),
                new Request.ListKeys(KeyRange.of("users/", "/").after("users/4"), 1_000, 0x0102030405060708L, 0),
                new Request.WatchKeys(new ChangePoint(1, 2),
                        new KeyPrefixes(List.of(Bytes.wrap(new byte[]{'a', '/'}))), 0x0102030405060708L));
    }

    private static List<Message> responses() {
        return List.of(
                new Response.Welcome(INTRODUCTION), new Response.Pong(1_700_000_000_000L), new Response.Accepted(),
                new Response.Nodes(List.of(CONTACT)), new Response.SlotFound(TRANSITION, List.of(CONTACT)),
                new Response.Blank(DISK, BootstrapFlags.NONE),
                new Response.AlreadyBootstrapped(BOOTSTRAP_RECORD),
                new Response.Disagrees("another list of initial members"),
                new Response.Current(HEADER, BODY),
                new Response.Promised(HEADER, null, true),
                new Response.DifferingSlots(List.of(SLOT)),
                new Response.Rows(List.of(new RowDigest(KEY, BALLOT)), true),
                new Response.SalvagedRows(List.of(new RowDigest(KEY, BALLOT)), true),
                new Response.ReconfigurationVerdicts(List.of(
                        new ReconfigurationVerdict.Granted(SLOT, DECREE),
                        new ReconfigurationVerdict.Preempted(SLOT, DECREE.ballot()),
                        new ReconfigurationVerdict.Moved(SLOT, TRANSITION),
                        new ReconfigurationVerdict.NoVote(SLOT))),
                new Response.SlotStatuses(List.of(new SlotStatus(WHERE, true))),
                new Response.Transitions(List.of(new SlotTransition(SLOT, TRANSITION)), true),
                new Response.PreCopied(List.of(SLOT)),
                new Response.StateTransferPage(true, List.of(new RowDigest(KEY, BALLOT)), List.of(KEY), true,
                        ClosedTimestamp.NONE),
                new Response.Records(List.of(new KeyedRecord(KEY, new StoredRecord(HEADER, BODY)))),
                new Response.DiskSeen(0x0102030405060708L),
                new Response.RoutingTable(new RoutingReport(NODE, List.of(new RoutingReport.Bucket("0110",
                        List.of(new RoutingReport.Entry("node-1", NODE, ENDPOINT, NodeState.ACTIVE)), List.of(),
                        Instant.ofEpochMilli(1_700_000_000_000L))))),
                new Response.Surveyed(List.of(new SlotSurvey(SLOT, TRANSITION, ReplicaState.SEALED, 6))),
                new Response.RoundEnded(), new Response.Declined(),
                new Response.Storage(new StorageReport(3, 2, 1)), new Response.Downloading(List.of(KEY)),
                new Response.Usage(USAGE), new Response.ReadsRecorded(), new Response.Released(),
                new Response.View(0x0102030405060708L, true, List.of(MEMBER), List.of(NODE)),
                new Response.DisksForceRemoved(), new Response.Granted(List.of(true, false)),
                new Response.DifferingSegments(true, Segments.matching(i -> i == 0 || i == 9)),
                new Response.WritesHeld(9, List.of(WHERE)), new Response.SnapshotKept(),
                new Response.SnapshotListed(List.of(new SnapshotRow(KEY, BALLOT, new StoredRecord(HEADER, BODY))), KEY),
                new Response.RecordsScanned(List.of(new KeyedRecord(KEY, new StoredRecord(HEADER, BODY))), true),
                new Response.PathProbed(5), new Response.ReplicasChecked(List.of(WHERE)),
                new Response.SlotsListed(List.of(new Response.Busy())),
                new Response.KeysListed(List.of(WHERE),
                        List.of(new KeyEntry(KEY, Summary.of(new StoredRecord(HEADER, BODY))),
                                new KeyEntry(KEY, null)),
                        KeyRange.justAfter(KEY)),
                new Response.KeysChanged(new KeyChanges(new ChangePoint(1, 2), true, 0x1111111111111111L,
                        List.of(WHERE), List.of(new KeyEntry(KEY, Summary.of(new StoredRecord(HEADER, BODY)))))),
                new Response.Preempted(BALLOT),
                new Response.WrongEpoch(TRANSITION),
                new Response.NotActive(), new Response.Corrupt(),
                new Response.Busy(), new Response.Unsupported());
    }
}
