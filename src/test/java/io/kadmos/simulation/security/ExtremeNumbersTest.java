package io.kadmos.simulation.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Announcement;
import io.kadmos.dht.message.BodyInclusion;
import io.kadmos.dht.message.Envelope;
import io.kadmos.dht.message.Introduction;
import io.kadmos.dht.message.Message;
import io.kadmos.dht.message.MessageCodec;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.SlotDigest;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.ChangePoint;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Decree;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.KeyPrefixes;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeProfile;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.PrefixUsage;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.Segments;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.SlotTransition;
import io.kadmos.dht.record.StorageReport;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.UploadId;
import io.kadmos.dht.record.UsageReport;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.script.Scenario;

/**
 * Sets every numeric field of every request to the limits of its range, and sends the request to a node to which it
 * applies. No handler or task may throw or run for long, and the node must still respond.
 */
@Tag("long")
class ExtremeNumbersTest {

    private static final int TARGET = 0;
    private static final int HEADER_BYTES = 2;
    private static final Key KEY = Key.of("key");
    private static final Slot SLOT = SimulationOptions.FEW_SLOTS.slotOf(KEY.id());
    private static final SlotEpoch WHERE = new SlotEpoch(SLOT, 1);
    private static final long[] NUMBERS = {0, 1L << 31, 1L << 32, 1L << 63, -1, Long.MAX_VALUE, Integer.MAX_VALUE};
    private static final int BATCH = 64;
    private static final Call CALL = Call.within(Scenario.TIMEOUT);

    private final Scenario three = new Scenario(1, 3);
    private final Insider insider = new Insider(three.world(), three.cluster());
    /** The number of requests sent; each has its own ballot and request ID. */
    private long tried;
    private final List<Member> members = three.cluster().machines().stream().map(Machine::member).toList();

    static Stream<Class<? extends Request>> types() {
        return Stream.of(Request.class.getPermittedSubclasses()).flatMap(ExtremeNumbersTest::records);
    }

    @SuppressWarnings("unchecked")
    private static Stream<Class<? extends Request>> records(Class<?> type) {
        return type.isRecord()
                ? Stream.of((Class<? extends Request>) type)
                : Stream.of(type.getPermittedSubclasses()).flatMap(ExtremeNumbersTest::records);
    }

    @ParameterizedTest
    @MethodSource("types")
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void noNumberHarmsTheNode(Class<? extends Request> type) {
        three.put(1, "key", "value");
        long forms = requests().filter(type::isInstance).count();
        assertThat(forms).as("questions that the node takes").isPositive();
        for (int form = 0; form < forms; form++) {
            int length = encoded(type, form).length;
            for (int offset = HEADER_BYTES; offset < length; offset++) {
                for (int width = 1; width <= Math.min(Long.BYTES, length - offset); width *= 2) {
                    send(type, form, offset, width);
                }
            }
        }
        // After a handshake that announces too few features, the node ignores the sender until a valid one arrives.
        three.pass(Duration.ofSeconds(1));
        insider.send(three.machine(TARGET), encoded(Request.Hello.class, 0));
        useWhatItTook();
        assertThat(three.world().findings().bugs()).isEmpty();
        assertThat(insider.isAnsweredBy(three.machine(TARGET))).as("the node answers").isTrue();
        assertThat(tried).isGreaterThan(300);
    }

    /** Clients write and read the key, ignoring the outcomes, and a member drains so that slots are reconfigured. */
    private void useWhatItTook() {
        for (Machine machine : three.cluster().machines()) {
            machine.node().ifPresent(node -> {
                var _ = node.write(KEY, three.mutation(new Effect.Put(Scenario.body("new"), null)), CALL);
                var _ = node.get(KEY, Consistency.LINEARIZABLE, CALL);
            });
            three.pass(Duration.ofSeconds(10));
        }
        three.machine(1).drain(() -> {});
        three.pass(Duration.ofSeconds(40));
    }

    private byte[] encoded(Class<? extends Request> type, int form) {
        Message message = requests().filter(type::isInstance).skip(form).findFirst().orElseThrow();
        return new MessageCodec().encode(new Envelope(++tried, 1_000, now(), message));
    }

    private void send(Class<? extends Request> type, int form, int offset, int width) {
        for (long number : NUMBERS) {
            byte[] changed = encoded(type, form);
            for (int i = 0; i < width; i++) {
                changed[offset + i] = (byte) (number >>> (Byte.SIZE * (width - 1 - i)));
            }
            insider.send(three.machine(TARGET), changed);
        }
        if (tried % BATCH < NUMBERS.length) {
            three.pass(Duration.ofMillis(5));
        }
    }

    private long now() {
        return HybridClock.at(three.machine(TARGET).clock().wallTime());
    }

    private Stream<Message> requests() {
        Ballot ballot = new Ballot(1, now() + tried, 7);
        StoredRecord record = new StoredRecord(new RecordHeader(ballot, new Version(now(), 7), false, now() >>> 16,
                WriteHistory.beginningIn(1)), Scenario.body("x"));
        ConfigurationTransition next = new ConfigurationTransition(new Configuration(1, members),
                new Configuration(2, members));
        SlotTransition reported = new SlotTransition(SLOT, next);
        Member outsider = new Member(Id.ofNode(Cluster.NAME, "insider"), new DiskId(1, 2));
        return Stream.of(new Request.Hello(new Introduction("insider", new DiskId(1, 2), 1,
                Endpoint.of(new byte[]{10, 9, 9, 9}, 4_000), three.cluster().bootstrapRecord().clusterId(),
                NodeState.ACTIVE, now() >>> 16, "x", 7, false,
                new Announcement(NodeProfile.DEFAULT))),
                new Request.Ping(now() >>> 16), new Request.FindNode(members.getFirst().node()),
                new Request.FindSlot(SLOT), new Request.ProbePath(20),
                new Request.ProposeBootstrap(members.getFirst().disk(), three.cluster().names(), 3, 4),
                new Request.OfferBootstrapRecord(members.getFirst().disk(), three.cluster().bootstrapRecord()),
                new Request.AskBootstrapRecord(), new Request.Query(WHERE, KEY, BodyInclusion.ALWAYS),
                new Request.Prepare(WHERE, KEY, ballot, BodyInclusion.ALWAYS), new Request.Accept(WHERE, KEY, record),
                new Request.CompareSlots(List.of(new SlotDigest(WHERE, 1))), new Request.ListRows(WHERE, null),
                new Request.ListRows(WHERE, KEY),
                new Request.ListSlots(List.of(new Request.ListRows(WHERE, KEY))),
                new Request.ListKeys(KeyRange.of("", ""), 1, 1, now() + tried),
                new Request.WatchKeys(ChangePoint.NONE, new KeyPrefixes(List.of(Bytes.EMPTY)), 1),
                new Request.PrepareReconfiguration(List.of(WHERE), Decree.ballot(now() + tried, 7)),
                new Request.AcceptReconfiguration(List.of(WHERE), new Decree(Decree.ballot(now() + tried, 7), members)),
                new Request.AcceptReconfiguration(List.of(WHERE),
                        new Decree(Decree.recoveryBallot(now() + tried, 7), members)),
                new Request.AnnounceTransitions(List.of(reported)),
                new Request.CompareConfigurations(IntStream.range(0, 16).mapToObj(Long::valueOf).toList()),
                new Request.PreCopy(List.of(WHERE), members), new Request.ListStateTransfer(reported, KEY),
                new Request.FetchRecords(WHERE, List.of(KEY)),
                new Request.CompareDisk(members.getFirst().disk(), new DiskId(1, 2), 5),
                new Request.AskRoutingTable(), new Request.SurveySlots(SLOT),
                new Request.AcceptIf(WHERE, KEY, ballot, record), new Request.EndRound(WHERE, KEY, ballot),
                new Request.VerifyRow(WHERE, KEY),
                new Request.ReportStorage(new StorageReport(3, 2, 1)),
                new Request.ReportUsage(new UsageReport(1, 2, List.of(new PrefixUsage(3, 5, 4)), true, false)),
                new Request.ReportReads(List.of(0x0102030405060708L)),
                new Request.CheckUploads(List.of(new UploadId(new Version(1, 2), 3).recordKey()),
                        List.of(outsider.node())),
                new Request.AskRelease(new DiskId(1, 2)), new Request.ForceRemoveDisks(List.of(outsider)),
                new Request.AskView(-1), new Request.HoldWrites(1), new Request.KeepSnapshot(1),
                new Request.CheckReplicas(Id.ZERO), new Request.ScanRecords(WHERE, KEY),
                new Request.PrepareAll(List.of(new Request.Prepare(WHERE, KEY, ballot, BodyInclusion.ALWAYS))),
                new Request.AcceptAll(List.of(new Request.Accept(WHERE, KEY, record))),
                new Request.DropSnapshot(1), new Request.ListSnapshot(1, SLOT, KEY, "", true),
                new Request.CompareSegments(reported, List.of(1L)),
                new Request.ListSegments(reported, Segments.matching(i -> i == 9), KEY),
                new Request.QuerySnapshot(1, KEY, BodyInclusion.ALWAYS));
    }
}
