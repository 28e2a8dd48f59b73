package io.kadmos.dht.kademlia;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.rpc.Caller;
import io.kadmos.dht.rpc.RpcTimeouts;
import io.kadmos.dht.runtime.EventLoop;

/**
 * Runs lookups over the network (protocol.md W13), at most {@link #MAX_LOOKUPS} at a time; further lookups fail with
 * {@link LookupEnd#OVERLOAD}. Every lookup completes exactly once, and never before the method that started it has
 * returned. Event loop only.
 */
public final class LookupDriver {

    /** A lookup holds a shortlist of about 200 contacts, so all lookups together take a few MiB at most. */
    static final int MAX_LOOKUPS = 64;

    private final Id self;
    private final RoutingTable table;
    private final KademliaSettings settings;
    private final Context context;
    private final LookupObserver observer;
    private final Consumer<NodeEvent> events;

    private int running;

    /** Lookups by {@code self} that start with the contacts of its routing table. */
    public LookupDriver(
            Id self,
            RoutingTable table,
            KademliaSettings settings,
            Context context,
            LookupObserver observer,
            Consumer<NodeEvent> events) {
        this.self = self;
        this.table = table;
        this.settings = settings;
        this.context = context;
        this.observer = observer;
        this.events = events;
    }

    /**
     * The dependencies of a lookup.
     *
     * @param waitLimit how long to wait for a node's response
     */
    public record Context(Caller caller, Function<Id, RpcTimeouts> waitLimit, EventLoop loop) {}

    /** The size of a bucket, and of the result of a lookup. */
    public int k() {
        return settings.k();
    }

    /** Finds the k nodes closest to a point. */
    public void closest(Id target, LookupTrace trace, Consumer<LookupResult> done) {
        find(new NodeQuery(target), trace, (result, _) -> done.accept(result));
    }

    /**
     * Runs a lookup for a value. It finishes when a node has returned the value, or when the k closest nodes have
     * responded without it.
     */
    public <F> void find(LookupQuery<F> request, LookupTrace trace, BiConsumer<LookupResult, Optional<F>> done) {
        if (running >= MAX_LOOKUPS) {
            LookupResult overload = new LookupResult(List.of(), 0, 0, LookupEnd.OVERLOAD);
            context.loop().execute(() -> done.accept(overload, Optional.empty()));
            return;
        }
        running++;
        Duration started = context.loop().uptime();
        table.lookedUp(request.target(), started);
        Lookup lookup = new Lookup(
                self, request.target(), table.closest(request.target(), settings.k()), settings.k(),
                settings.alpha());
        RunningLookup<F> run = new RunningLookup<>(lookup, request, settings.callTimeout(), context,
                observer, trace, (result, finding) -> {
                    running--;
                    events.accept(new NodeEvent.LookupEnded(
                            result.hops(), context.loop().uptime().minus(started)));
                    done.accept(result, finding);
                });
        context.loop().execute(run::advance);
    }
}
