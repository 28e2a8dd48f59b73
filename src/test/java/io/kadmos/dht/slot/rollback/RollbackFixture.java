package io.kadmos.dht.slot.rollback;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Request.CompareDisk;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.quorum.MemberCalls;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.rpc.HandlerRegistry;
import io.kadmos.dht.rpc.RequestHandler;
import io.kadmos.dht.runtime.FakeLoop;
import io.kadmos.dht.slot.DiskTrust;
import io.kadmos.dht.slot.SlotContext;
import io.kadmos.dht.slot.SlotSettings;
import io.kadmos.dht.slot.SlotTable;
import io.kadmos.dht.storage.ClosedTimestamps;
import io.kadmos.dht.storage.ManualDisk;
import io.kadmos.dht.storage.NodeMetadata;
import io.kadmos.dht.storage.PeerWriteWatermarks;
import io.kadmos.dht.storage.PlainRows;
import io.kadmos.dht.storage.PromiseCeiling;
import io.kadmos.dht.storage.Rows;
import io.kadmos.dht.storage.SlotStates;

/** A node that has its disk checked for a rollback, and the fake verifiers that the test controls. */
final class RollbackFixture {

    static final Member SELF = member("self", 1);
    static final long STARTED_WITH = 7;

    private static final Endpoint ANYWHERE = Endpoint.of(new byte[]{10, 0, 0, 1}, 1);

    final ManualDisk disk = new ManualDisk();
    final FakeLoop loop = new FakeLoop();
    final DiskTrust trust = new DiskTrust(SELF, STARTED_WITH);
    final SlotTable table;
    final RollbackDetector verifiers;
    final Set<Member> silent = new HashSet<>();
    /** The verifiers that saw a higher write sequence number than the node has, and the number that each saw. */
    final Map<Member, Long> contradictions = new HashMap<>();
    private final Map<Id, Response> responses = new HashMap<>();
    private List<CompareDisk> requests = new ArrayList<>();

    /** Creates a node that has no bootstrap record yet. */
    RollbackFixture() {
        NodeMetadata metadata = new NodeMetadata(disk);
        PromiseCeiling ceiling = new PromiseCeiling(metadata, loop);
        HybridClock clock = new HybridClock(0);
        ClosedTimestamps closedTimestamps = new ClosedTimestamps(metadata, ceiling, clock, loop,
                SlotSettings.DEFAULT.forgetAfter());
        Rows rows = PlainRows.of(disk, ceiling, 1 << 20, event -> {});
        table = new SlotTable(SELF, new SlotStates(disk), rows, trust);
        MemberCalls calls = new MemberCalls(this::call, loop, node -> Optional.of(new Contact(node, ANYWHERE)));
        SlotContext context = new SlotContext(table, rows, closedTimestamps, calls, loop, new SplittableRandom(1),
                clock,
                SlotSettings.DEFAULT, event -> {});
        verifiers = new RollbackDetector(context,
                new RollbackDetector.OwnDisk(disk, metadata, new PeerWriteWatermarks(disk, loop)),
                node -> silent.stream().anyMatch(member -> member.node().equals(node)), contradictions::put);
        table.onChange(verifiers::changed);
    }

    static Member member(String name, long disk) {
        return new Member(Id.ofNode("c", name), new DiskId(0, disk));
    }

    /** Makes a member return this response from now on. */
    void reply(Member member, Response reply) {
        responses.put(member.node(), reply);
    }

    /** Makes a member stop responding, which is also its initial behaviour. */
    void noResponse(Member member) {
        responses.remove(member.node());
    }

    private void call(Contact to, Request request, Call call, Consumer<CallResult> done) {
        requests.add((CompareDisk) request);
        Response reply = responses.get(to.id());
        loop.execute(() -> done.accept(reply == null
                ? new CallResult.TimedOut()
                : new CallResult.Responded(reply, loop.uptime())));
    }

    /** The write sequence numbers that the node has sent since the previous call, by the verifier's disk ID. */
    Map<DiskId, Long> requests() {
        Map<DiskId, Long> asked = new HashMap<>();
        requests.forEach(request -> asked.put(request.verifier(), request.edits()));
        requests = new ArrayList<>();
        return asked;
    }

    /** The write sequence numbers that the node sends in the next interval. */
    Map<DiskId, Long> nextRequests() {
        requests();
        loop.fireTimers();
        disk.sync();
        return requests();
    }

    /** The node's response, as a verifier, to a member's request. */
    Response responseTo(Member asker, CompareDisk request) {
        List<Response> given = new ArrayList<>();
        verifiers.register(new HandlerRegistry() {
            @Override
            public <R extends Request> void on(Class<R> type, RequestHandler<? super R> handler) {
                handler.handle(type.cast(request), new Contact(asker.node(), ANYWHERE), given::add);
            }
        });
        return given.getFirst();
    }
}
