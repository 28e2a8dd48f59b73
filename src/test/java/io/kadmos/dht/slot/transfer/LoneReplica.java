package io.kadmos.dht.slot.transfer;

import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.quorum.MemberCalls;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.register.replica.ReplicaContext;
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
import io.kadmos.dht.storage.PlainRows;
import io.kadmos.dht.storage.PromiseCeiling;
import io.kadmos.dht.storage.Rows;
import io.kadmos.dht.storage.SlotStates;

/** The slots and rows of one node, for tests that fake all other nodes. */
public final class LoneReplica {

    public static final Member SELF = new Member(Id.ofNode("c", "self"), new DiskId(1, 1));
    public static final Member OTHER = new Member(Id.ofNode("c", "other"), new DiskId(2, 2));
    public static final Contact OTHER_CONTACT = new Contact(OTHER.node(), Endpoint.of(new byte[]{10, 0, 0, 1}, 1));
    public static final BootstrapRecord BOOTSTRAP_RECORD = new BootstrapRecord(List.of(SELF, OTHER), 2,
            SlotSpace.DEFAULT);
    public static final Slot SLOT = new Slot(7);

    /** The context for the slot packages. */
    public final SlotContext context;
    /** The context for the replica packages. */
    public final ReplicaContext replica;
    private final ManualDisk disk = new ManualDisk();
    private final FakeLoop loop = new FakeLoop();

    /** Creates a node that has no bootstrap record yet. The function supplies the responses of all other nodes. */
    public LoneReplica(Function<Request, Response> others) {
        NodeMetadata metadata = new NodeMetadata(disk);
        PromiseCeiling ceiling = new PromiseCeiling(metadata, loop);
        HybridClock clock = new HybridClock(0);
        ClosedTimestamps closedTimestamps = new ClosedTimestamps(metadata, ceiling, clock, loop,
                SlotSettings.DEFAULT.forgetAfter());
        Rows rows = PlainRows.of(disk, ceiling, 1 << 20, event -> {});
        DiskTrust trust = new DiskTrust(SELF, 0);
        trust.seen(OTHER, 0);
        trust.trustAsSoleReplica();
        MemberCalls calls = new MemberCalls((to, request, call, done) -> loop.execute(
                () -> done.accept(new CallResult.Responded(others.apply(request), loop.uptime()))), loop,
                node -> Optional.of(OTHER_CONTACT));
        context = new SlotContext(new SlotTable(SELF, new SlotStates(disk), rows, trust), rows, closedTimestamps, calls,
                loop,
                new SplittableRandom(1), clock, SlotSettings.DEFAULT, event -> {});
        replica = new ReplicaContext(SELF, context.table(), rows, ceiling, closedTimestamps);
    }

    /** Delivers a request from the other node to a handler on this node. */
    public void ask(Consumer<HandlerRegistry> server, Request request, Consumer<Response> reply) {
        server.accept(new HandlerRegistry() {
            @Override
            public <R extends Request> void on(Class<R> type, RequestHandler<? super R> handler) {
                if (type.isInstance(request)) {
                    handler.handle(type.cast(request), OTHER_CONTACT, reply);
                }
            }
        });
    }

    /** Completes all work that waits for the disk or a timer, including any work that results from it. */
    public void pass() {
        for (int i = 0; i < 10; i++) {
            loop.fireTimers();
            disk.sync();
        }
    }
}
