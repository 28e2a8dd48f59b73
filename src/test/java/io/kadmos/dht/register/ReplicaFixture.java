package io.kadmos.dht.register;

import static java.time.Duration.ofMillis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.quorum.MemberCalls;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.register.coordinator.RegisterClient;
import io.kadmos.dht.register.coordinator.write.EarlyWrites;
import io.kadmos.dht.register.replica.KeyChangeServer;
import io.kadmos.dht.register.replica.RangeServer;
import io.kadmos.dht.register.replica.ReplicaContext;
import io.kadmos.dht.register.replica.ReplicaServer;
import io.kadmos.dht.register.upkeep.RepairServer;
import io.kadmos.dht.rpc.HandlerRegistry;
import io.kadmos.dht.rpc.RequestHandler;
import io.kadmos.dht.slot.DiskTrust;
import io.kadmos.dht.slot.SlotContext;
import io.kadmos.dht.slot.SlotSettings;
import io.kadmos.dht.slot.SlotTable;
import io.kadmos.dht.slot.transfer.LoneReplica;
import io.kadmos.dht.storage.ClosedTimestamps;
import io.kadmos.dht.storage.ManualDisk;
import io.kadmos.dht.storage.NodeMetadata;
import io.kadmos.dht.storage.PlainRows;
import io.kadmos.dht.storage.PromiseCeiling;
import io.kadmos.dht.storage.Row;
import io.kadmos.dht.storage.Rows;
import io.kadmos.dht.storage.SlotStates;

/** A member of a {@link ThreeReplicaFixture}: its disk, its rows and the request handlers that serve them. */
public final class ReplicaFixture implements HandlerRegistry {

    public final ManualDisk disk = new ManualDisk();
    /** All requests that this member has received. */
    public final List<Request> asked = new ArrayList<>();
    /** The request types that this member rejects as busy. */
    public final Set<Class<? extends Request>> refused = new HashSet<>();
    public final List<NodeEvent> events = new ArrayList<>();
    /** Receives the keys of the corrupt rows that this member finds. */
    public Consumer<Key> onCorruption = _ -> {};
    public final Member member;
    public final SlotContext context;
    public final ReplicaContext replica;
    private final ThreeReplicaFixture trio;
    private final Map<Class<?>, RequestHandler<Request>> handlers = new HashMap<>();

    ReplicaFixture(int number, ThreeReplicaFixture trio, MemberCalls calls) {
        this.trio = trio;
        member = new Member(new Id(number, 0, 0), new DiskId(number, 0));
        NodeMetadata metadata = new NodeMetadata(disk);
        PromiseCeiling ceiling = new PromiseCeiling(metadata, trio);
        HybridClock clock = new HybridClock(HybridClock.at(trio.wallTime()));
        ClosedTimestamps closedTimestamps = new ClosedTimestamps(metadata, ceiling, clock, trio,
                SlotSettings.DEFAULT.forgetAfter());
        Rows rows = new Rows(disk, ceiling, 1 << 20, PlainRows.FORMAT, key -> onCorruption.accept(key), _ -> {});
        SlotTable table = new SlotTable(member, new SlotStates(disk), rows, new DiskTrust(member, 0));
        context = new SlotContext(table, rows, closedTimestamps, calls, trio, new SplittableRandom(number), clock,
                SlotSettings.DEFAULT, events::add);
        replica = new ReplicaContext(member, table, rows, ceiling, closedTimestamps);
    }

    void adopt(BootstrapRecord bootstrapRecord) {
        bootstrapRecord.members().forEach(each -> context.table().trust().seen(each, 0));
        context.table().adopt(bootstrapRecord);
        new ReplicaServer(replica, trio, _ -> ofMillis(10), () -> 0).register(this);
        new RangeServer(replica).register(this);
        new KeyChangeServer(replica, trio, context.clock(), 1).register(this);
        new RepairServer(replica).register(this);
    }

    /** A gateway on this node. */
    public RegisterClient gateway(ReplicaFixture... suspected) {
        return WiredGateway.of(context, RegisterSettings.DEFAULT,
                id -> Stream.of(suspected).anyMatch(each -> each.member.node().equals(id)),
                () -> TrustedTime.of(trio.wallTime(), trio.uptime()));
    }

    /** A gateway on this node that suspects no member, and may send early ACCEPTs or throttle writes with a TTL. */
    public RegisterClient gateway(EarlyWrites earlyWrites, BooleanSupplier isExpiryBehind) {
        return WiredGateway.of(context, RegisterSettings.DEFAULT, _ -> false,
                () -> TrustedTime.of(trio.wallTime(), trio.uptime()), earlyWrites, isExpiryBehind);
    }

    /** Returns the responses to a request without advancing the time. Later responses are appended to the list. */
    public List<Response> ask(Request request) {
        return ask(request, 0);
    }

    /** Like {@link #ask(Request)}, but sends the request from one of several gateways. */
    public List<Response> ask(Request request, int gateway) {
        List<Response> responses = new ArrayList<>();
        handle(request, new Contact(new Id(0, gateway, 0), LoneReplica.OTHER_CONTACT.endpoint()), responses::add);
        trio.pass(Duration.ZERO);
        return responses;
    }

    public void hold(Key key, StoredRecord record) {
        store(replica.rows(), key, record);
    }

    /** Stores this member's first row so that it is corrupt on disk and not cached in memory. */
    public void holdCorrupt(Key key, StoredRecord record) {
        store(PlainRows.of(disk, replica.ceiling(), 1 << 20, _ -> {}), key, record);
        disk.corrupt('r');
    }

    /** The record of a key. Fails if the row is corrupt. */
    public Optional<StoredRecord> held(Key key) {
        List<Row> loaded = new ArrayList<>();
        replica.rows().load(context.table().slotOf(key), key, loaded::add);
        return loaded.getFirst().record();
    }

    @Override
    public <R extends Request> void on(Class<R> type, RequestHandler<? super R> handler) {
        handlers.put(type, (request, caller, reply) -> handler.handle(type.cast(request), caller, reply));
    }

    /** Serves a request without syncing the disk. */
    public void handle(Request request, Contact caller, Consumer<Response> reply) {
        asked.add(request);
        RequestHandler<Request> handler = handlers.get(request.getClass());
        if (handler == null || refused.contains(request.getClass())) {
            reply.accept(new Response.Busy());
        } else {
            handler.handle(request, caller, reply);
        }
    }

    private void store(Rows rows, Key key, StoredRecord record) {
        rows.cover(record, () -> rows.load(context.table().slotOf(key), key, row -> rows.store(row, record, () -> {})));
        trio.pass(Duration.ZERO);
    }
}
