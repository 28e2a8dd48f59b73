package io.kadmos.simulation.clients;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.node.UploadHandle;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Commit;
import io.kadmos.dht.register.FailureCause;
import io.kadmos.dht.register.KeyPage;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.OutcomeUnknown;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.Refused;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.checkers.Attempt;
import io.kadmos.simulation.checkers.Attempt.Outcome;
import io.kadmos.simulation.checkers.History;
import io.kadmos.simulation.checkers.History.Ongoing;
import io.kadmos.simulation.checkers.RegisterState;
import io.kadmos.simulation.checkers.ReplicaInvariants;
import io.kadmos.simulation.checkers.Values;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.World;

/**
 * The entry point of simulated clients: calls the nodes, runs the checks that are possible immediately, and records the
 * outcome of every attempt. An attempt without an outcome by its deadline is a finding, unless its process is paused or
 * dead.
 */
public final class SimulatedGateway {

    /** An outcome may be this late: the deadline starts when the loop takes the call, and clocks drift. */
    private static final long GRACE_NANOS = 500_000_000L;

    private static final Duration LISTING_TIMEOUT = Duration.ofSeconds(4);

    private final World world;
    private final Cluster cluster;
    private final SimulationOptions options;
    private final History history;
    private final Values values;
    private final LargeValueClients large;

    SimulatedGateway(World world, Cluster cluster, SimulationOptions options, History history, Values values) {
        this.world = world;
        this.cluster = cluster;
        this.options = options;
        this.history = history;
        this.values = values;
        this.large = new LargeValueClients(world, cluster, options, history);
    }

    LargeValueClients large() {
        return large;
    }

    /** Reads a key through a machine. */
    public void read(Machine through, Key key, Duration timeout, Consumer<Outcome> done) {
        Ongoing attempt = history.begin(history.nextNumber(), key, new Attempt.Action.Get());
        call(through, attempt, timeout, node -> node.get(key, Consistency.LINEARIZABLE, Call.within(timeout)),
                outcome -> {
                    Outcome seen = seen(attempt, outcome);
                    if (outcome instanceof Read(var value) && seen instanceof Outcome.Found(int writer, _)) {
                        Manifest.of(value.orElseThrow().body())
                                .ifPresent(manifest -> download(through, attempt, manifest, writer));
                    }
                    if (attempt.end(seen)) {
                        done.accept(seen);
                    }
                }, done);
    }

    private void download(Machine through, Ongoing attempt, Manifest manifest, int writer) {
        cluster.chunks().read(attempt.key(), manifest, attempt.calledAt());
        if (writer != RegisterState.ABSENT) {
            through.node().ifPresent(node -> large.download(node, attempt.key(), manifest, values.of(writer)));
        }
    }

    /** Writes a key through a machine. */
    void write(Machine through, Ongoing attempt, Mutation mutation, Duration timeout, Consumer<Outcome> done) {
        write(through, attempt, mutation, timeout, done,
                node -> node.write(attempt.key(), mutation, Call.within(timeout)));
    }

    /** Writes a key as a line of a batch, which shares a group with the other lines (protocol.md R37). */
    void writeInBatch(Machine through, Ongoing attempt, Mutation mutation, Duration timeout, Consumer<Outcome> done) {
        history.count("Written in a batch");
        write(through, attempt, mutation, timeout, done,
                node -> node.write(attempt.key(), mutation, Call.within(timeout).inBulk()));
    }

    /**
     * Tries a put in a group, as an import does. A group returns no version, so the outcome counts as unknown, and the
     * client's retry shows it. A key that is reported as created must be durable.
     */
    void writeInGroup(Machine through, Ongoing attempt, Mutation put, Duration timeout, Consumer<Outcome> done) {
        Optional<Node> node = through.node();
        if (node.isEmpty()) {
            refused(attempt, done);
            return;
        }
        through.connect(() -> broken(attempt, done));
        var _ = node.get().time().thenAccept(time -> time.instant().ifPresent(_ -> attempt.knowsTime()));
        var _ = node.get().createAll(Map.of(attempt.key(), put), Call.within(timeout))
                .whenComplete((created, thrown) -> {
                    if (thrown != null) {
                        world.bug("attempt " + attempt.number(), thrown);
                    } else if (!created.isEmpty()) {
                        history.count("Created in a group");
                        cluster.invariants().created(attempt.key(), put.op(), durable(attempt));
                    }
                    broken(attempt, done);
                });
        expect(through, attempt, timeout);
    }

    /** Commits the upload of a put's value. */
    void commit(Machine through, Ongoing attempt, UploadHandle upload, Mutation put, Duration timeout,
            Consumer<Outcome> done) {
        Body body = ((Mutation.Effect.Put) put.effect()).body();
        Commit commit = new Commit(put.op(), put.conditions(), body.contentType(), body.contentEncoding(),
                put.timeToLive().orElse(null));
        write(through, attempt, put, timeout, done, _ -> upload.commit(commit, Call.within(timeout)));
        upload.close();
    }

    private void write(Machine through, Ongoing attempt, Mutation mutation, Duration timeout, Consumer<Outcome> done,
            Function<Node, CompletableFuture<WriteOutcome>> write) {
        call(through, attempt, timeout, write, outcome -> {
            Outcome seen = seen(attempt, mutation, outcome);
            if (attempt.end(seen)) {
                done.accept(seen);
            }
        }, done);
    }

    /** Reads a key from one replica; the value may be stale, but some attempt must have written it. */
    void peek(Machine through, Key key, Duration timeout) {
        through.node().ifPresent(node -> {
            var _ = node.get(key, Consistency.LOCAL, Call.within(timeout)).whenComplete((outcome, thrown) -> {
                if (thrown != null) {
                    world.bug("local read", thrown);
                } else if (outcome instanceof Read(var value)) {
                    value.ifPresent(found -> writerOf(key, found));
                }
            });
        });
    }

    /** Lists the slot of a key, which must be on the page if it existed throughout the listing. */
    void list(Machine through, Key key, BooleanSupplier isStillThere) {
        Slot slot = options.slots().slotOf(key.id());
        through.node().ifPresent(node -> {
            var _ = node.list(slot, null, Call.within(LISTING_TIMEOUT)).whenComplete((outcome, thrown) -> {
                if (thrown != null) {
                    world.bug("listing", thrown);
                } else if (outcome instanceof KeyPage page) {
                    history.count("Listed");
                    if (isStillThere.getAsBoolean() && isMissing(key, page)) {
                        world.findings().add(key, "node-" + through.index() + " does not list it: " + page);
                    }
                }
            });
        });
    }

    private static boolean isMissing(Key key, KeyPage page) {
        boolean isWithin = page.last() == null || Key.BY_ID.compare(key, page.last()) <= 0;
        return isWithin && !page.hasGaps() && !page.keys().contains(key) && !page.corrupt().contains(key);
    }

    private <T> void call(Machine through, Ongoing attempt, Duration timeout,
            Function<Node, CompletableFuture<T>> call, Consumer<T> ended, Consumer<Outcome> broken) {
        Optional<Node> node = through.node();
        if (node.isEmpty()) {
            refused(attempt, broken);
            return;
        }
        through.connect(() -> broken(attempt, broken));
        var _ = node.get().time().thenAccept(time -> time.instant().ifPresent(_ -> attempt.knowsTime()));
        var _ = call.apply(node.get()).whenComplete((outcome, thrown) -> {
            if (thrown != null) {
                world.bug("attempt " + attempt.number(), thrown);
                broken(attempt, broken);
            } else {
                new BlameChecker(world, cluster, options).check(through, outcome);
                ended.accept(outcome);
            }
        });
        expect(through, attempt, timeout);
    }

    /** Records a refused connection: no process is listening, so nothing was sent. */
    private static void refused(Ongoing attempt, Consumer<Outcome> done) {
        Outcome never = new Outcome.NeverHappened();
        attempt.end(never);
        done.accept(never);
    }

    /** Records a broken connection to the gateway: the client never learns the outcome. */
    private static void broken(Ongoing attempt, Consumer<Outcome> done) {
        Outcome unknown = new Outcome.Unknown(Optional.empty());
        if (attempt.end(unknown)) {
            done.accept(unknown);
        }
    }

    private void expect(Machine through, Ongoing attempt, Duration timeout) {
        long allowed = timeout.toNanos() + GRACE_NANOS;
        long awakeSince = Math.max(attempt.calledAt(), through.awakeSinceNanos());
        world.scheduler().after(awakeSince + allowed - world.scheduler().nowNanos(), () -> {
            if (attempt.hasEnded()) {
                return;
            }
            if (through.awakeSinceNanos() > awakeSince) {
                expect(through, attempt, timeout);
            } else {
                world.findings().add(attempt.key(), "attempt " + attempt.number() + " through node-" + through.index()
                        + " has no outcome by its deadline of " + timeout);
            }
        });
    }

    private Outcome seen(Ongoing attempt, ReadOutcome outcome) {
        return switch (outcome) {
            case NotApplied(var reason) -> notApplied(reason);
            case Read(var value) -> value.map(found -> found(attempt, found)).orElseGet(Outcome.Nothing::new);
        };
    }

    private Outcome found(Ongoing attempt, Read.Value value) {
        cluster.invariants().read(attempt.key(), value.version(), durable(attempt));
        return new Outcome.Found(writerOf(attempt.key(), value), value.version());
    }

    private Outcome seen(Ongoing attempt, Mutation mutation, WriteOutcome outcome) {
        return switch (outcome) {
            case NotApplied(var reason) -> notApplied(reason);
            case PreconditionFailed(var current) -> new Outcome.Failed(current);
            case Refused _ -> throw new IllegalStateException("no function refuses anything here");
            case OutcomeUnknown(var version, _, _, _) -> new Outcome.Unknown(Optional.of(version));
            case Written written -> written(attempt, mutation, written);
        };
    }

    private Outcome written(Ongoing attempt, Mutation mutation, Written written) {
        Version version = written.applied().version();
        cluster.invariants().acknowledged(attempt.key(), mutation.op(), version, durable(attempt));
        if (mutation.effect() instanceof Mutation.Effect.Put) {
            cluster.invariants().traces(attempt.key()).acknowledged(version, attempt.number());
        }
        if (written.durable() < written.replicas() / 2 + 1 || written.replicas() > options.copies()) {
            world.findings().add(attempt.key(), "attempt " + attempt.number() + " is acknowledged as " + written);
        }
        return new Outcome.Written(version, written.applied().created());
    }

    private List<ReplicaInvariants.Durable> durable(Ongoing attempt) {
        return cluster.durable(attempt.key());
    }

    private Outcome notApplied(FailureCause reason) {
        history.count(reason);
        return new Outcome.NeverHappened();
    }

    private int writerOf(Key key, Read.Value value) {
        return values.writerOf(value.body()).orElseGet(() -> {
            world.findings().add(key, "a value that no attempt wrote: " + value.body());
            return RegisterState.ABSENT;
        });
    }
}
