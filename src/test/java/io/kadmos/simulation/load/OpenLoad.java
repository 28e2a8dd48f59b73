package io.kadmos.simulation.load;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.node.NodeAccess;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.OutcomeUnknown;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.Refused;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.checkers.Attempt;
import io.kadmos.simulation.checkers.Attempt.Action;
import io.kadmos.simulation.checkers.Attempt.Outcome;
import io.kadmos.simulation.checkers.History;
import io.kadmos.simulation.checkers.History.Ongoing;
import io.kadmos.simulation.checkers.LinearizabilityChecker;
import io.kadmos.simulation.checkers.LinearizabilityChecker.Verdict;
import io.kadmos.simulation.checkers.Values;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.Scheduler;
import io.kadmos.simulation.runtime.World;

/**
 * Clients that keep their rate however late the responses are. Nine of ten requests read a random key, and the tenth
 * writes one. A load balancer sends each request to a random node that has become ready. As in the HTTP layer, a node
 * rejects the requests above its limit, and a request waits for a fresh access document and fails at its deadline.
 * All other requests go into a history.
 */
final class OpenLoad {

    private static final long SECOND_NANOS = 1_000_000_000L;
    /** The default of {@code kadmos.http.request-deadline}, and the part of it that the core gets. */
    private static final long DEADLINE_NANOS = 2 * SECOND_NANOS;
    private static final Call CALL = Call.within(Duration.ofMillis(1_900));
    private static final long READINESS_INTERVAL_NANOS = SECOND_NANOS / 2;
    private static final int KEYS_PER_NODE = 500;
    private static final int VALUE_BYTES = 100;

    private final World world;
    private final Cluster cluster;
    private final RandomGenerator random;
    private final History history;
    private final Values values;
    private final List<Key> keys;
    private final Map<Machine, Gateway> gateways = new HashMap<>();
    /** The requests by the second of simulated time in which they were sent. */
    private final Map<Long, Tally> seconds = new HashMap<>();
    private Tally total = Tally.NONE;
    private List<Gateway> ready = List.of();
    private double rate;
    private Popularity popularity = Popularity.UNIFORM;
    private int maxInFlight = LoadedCluster.MAX_IN_FLIGHT;
    private Scheduler.@Nullable Event nextRequest;

    /** How the requests choose their keys. */
    enum Popularity {
        UNIFORM,
        /** A quarter of the reads go to one key, like a feature flag. */
        ONE_KEY,
        /** Key number n gets about 1/n of the reads and writes of the first key. */
        ZIPFIAN
    }

    /** How many requests were sent, how many of them have succeeded so far, and the writes among both. */
    record Tally(long sent, long succeeded, long writesSent, long written) {

        static final Tally NONE = new Tally(0, 0, 0, 0);

        Tally plus(Tally other) {
            return new Tally(sent + other.sent, succeeded + other.succeeded, writesSent + other.writesSent,
                    written + other.written);
        }

        Tally minus(Tally other) {
            return new Tally(sent - other.sent, succeeded - other.succeeded, writesSent - other.writesSent,
                    written - other.written);
        }

        long failed() {
            return sent - succeeded;
        }

        /** Whether 99% of the requests have succeeded. */
        boolean isHealthy() {
            return sent > 0 && failed() * 100 <= sent;
        }

        /** Whether 99% of the reads and 99% of the writes have succeeded. */
        boolean isHealthyByKind() {
            Tally writes = new Tally(writesSent, written, writesSent, written);
            return writes.isHealthy() && minus(writes).isHealthy();
        }
    }

    /** One process, with its requests in progress in the order in which they arrived. */
    private record Gateway(Machine machine, Node node, Set<Ongoing> inFlight) {}

    OpenLoad(World world, Cluster cluster) {
        this.world = world;
        this.cluster = cluster;
        this.random = world.fork();
        this.history = new History(world.scheduler());
        this.values = new Values(world.fork(), false);
        this.keys = IntStream.range(0, KEYS_PER_NODE * cluster.machines().size()).mapToObj(i -> Key.of("key-" + i))
                .toList();
        checkReadiness();
    }

    /** From now on, sends this many requests per second to the whole cluster, at random times. */
    void rate(double perSecond) {
        rate = perSecond;
        if (nextRequest != null) {
            nextRequest.cancel();
        }
        if (rate > 0) {
            scheduleRequest();
        }
    }

    void chooseKeys(Popularity by) {
        popularity = by;
    }

    void limitRequestsPerNode(int limit) {
        maxInFlight = limit;
    }

    /** The requests that were sent from the start of one second to the start of another. */
    Tally sentBetween(long fromSecond, long toSecond) {
        return LongStream.range(fromSecond, toSecond).mapToObj(second -> seconds.getOrDefault(second, Tally.NONE))
                .reduce(Tally.NONE, Tally::plus);
    }

    /** All requests so far. Those in progress count as failed. */
    Tally total() {
        return total;
    }

    /** With popular keys, reads and writes count separately, because 1% of all requests can be a key's every write. */
    boolean isHealthy(Tally requests) {
        return popularity == Popularity.UNIFORM ? requests.isHealthy() : requests.isHealthyByKind();
    }

    private void count(long sentAtNanos, Tally change) {
        total = total.plus(change);
        seconds.merge(sentAtNanos / SECOND_NANOS, change, Tally::plus);
    }

    /** Adds a finding for each key whose history is not linearizable. No request may be in progress. */
    void checkHistory() {
        for (Key key : history.keys()) {
            Verdict verdict = new LinearizabilityChecker().check(history.of(key));
            if (!(verdict instanceof Verdict.Linearizable)) {
                world.findings().add(key, verdict.toString());
            }
        }
    }

    private void checkReadiness() {
        cluster.machines().stream().filter(machine -> !machine.isReady()).forEach(Machine::askReadiness);
        ready = cluster.machines().stream().filter(Machine::isReady).map(this::gatewayOf).toList();
        world.scheduler().after(READINESS_INTERVAL_NANOS, this::checkReadiness);
    }

    private Gateway gatewayOf(Machine machine) {
        return gateways.computeIfAbsent(machine, _ -> {
            Gateway gateway = new Gateway(machine, machine.node().orElseThrow(), new LinkedHashSet<>());
            machine.connect(() -> {
                gateways.remove(machine);
                gateway.inFlight().forEach(attempt -> attempt.end(new Outcome.Unknown(Optional.empty())));
            });
            return gateway;
        });
    }

    private void scheduleRequest() {
        nextRequest = world.scheduler().after((long) (random.nextExponential() / rate * SECOND_NANOS), () -> {
            scheduleRequest();
            send();
        });
    }

    private void send() {
        boolean reads = random.nextInt(10) > 0;
        count(world.scheduler().nowNanos(), new Tally(1, 0, reads ? 0 : 1, 0));
        Gateway gateway = drawGateway();
        if (gateway == null || gateway.inFlight().size() >= maxInFlight) {
            return;
        }
        int index = popularity == Popularity.ZIPFIAN
                ? (int) (Math.pow(2 * keys.size() + 1, random.nextDouble()) - 1) / 2
                : random.nextInt(keys.size());
        int number = history.nextNumber();
        Key key = keys.get(popularity == Popularity.ONE_KEY && reads && random.nextInt(4) == 0 ? 0 : index);
        if (reads) {
            await(gateway, history.begin(number, key, new Action.Get()),
                    () -> gateway.node().get(key, Consistency.LINEARIZABLE, CALL).thenApply(this::outcomeOfRead));
        } else {
            OpId op = OpId.once(number);
            Mutation put = new Mutation(op, Conditions.NONE, new Effect.Put(values.draw(number, VALUE_BYTES), null));
            await(gateway, history.begin(number, key, new Action.Put(op, new Attempt.Condition.None(), Attempt.NEVER)),
                    () -> gateway.node().write(key, put, CALL).thenApply(OpenLoad::outcomeOfWrite));
        }
    }

    /** The load balancer tries another node when a connection is refused. */
    private @Nullable Gateway drawGateway() {
        while (!ready.isEmpty()) {
            Gateway gateway = ready.get(random.nextInt(ready.size()));
            if (gateway.machine().isReady()) {
                return gateway;
            }
            ready = ready.stream().filter(other -> other.machine().isReady()).toList();
        }
        return null;
    }

    private void await(Gateway gateway, Ongoing attempt, Supplier<CompletableFuture<Outcome>> operation) {
        NodeAccess access = gateway.node().access();
        CompletableFuture<Outcome> response = access.isFresh()
                ? operation.get()
                : access.awaitFresh(CALL).thenCompose(failure -> failure.isEmpty()
                        ? operation.get()
                        : CompletableFuture.<Outcome>completedFuture(new Outcome.NeverHappened()));
        gateway.inFlight().add(attempt);
        var _ = response.whenComplete((outcome, thrown) -> {
            gateway.inFlight().remove(attempt);
            if (thrown != null) {
                world.bug("attempt " + attempt.number(), thrown);
            } else if (attempt.end(outcome) && isSuccess(outcome)
                    && world.scheduler().nowNanos() - attempt.calledAt() <= DEADLINE_NANOS) {
                count(attempt.calledAt(), new Tally(0, 1, 0, outcome instanceof Outcome.Written ? 1 : 0));
            }
        });
    }

    private static boolean isSuccess(Outcome outcome) {
        return !(outcome instanceof Outcome.Unknown || outcome instanceof Outcome.NeverHappened);
    }

    private Outcome outcomeOfRead(ReadOutcome outcome) {
        return switch (outcome) {
            case NotApplied _ -> new Outcome.NeverHappened();
            case Read(var value) -> value.<Outcome>map(
                    found -> new Outcome.Found(values.writerOf(found.body()).orElseThrow(), found.version()))
                    .orElseGet(Outcome.Nothing::new);
        };
    }

    private static Outcome outcomeOfWrite(WriteOutcome outcome) {
        return switch (outcome) {
            case NotApplied _ -> new Outcome.NeverHappened();
            case OutcomeUnknown(var version, _, _, _) -> new Outcome.Unknown(Optional.of(version));
            case Written(var applied, _, _) -> new Outcome.Written(applied.version(), applied.created());
            case PreconditionFailed _, Refused _ -> throw new IllegalStateException("the write has no condition");
        };
    }
}
