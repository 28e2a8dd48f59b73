package io.kadmos.simulation.clients;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.KeyEntry;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.ListingDetail;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.RangePage;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.register.transaction.Review;
import io.kadmos.dht.register.transaction.Transaction;
import io.kadmos.dht.register.transaction.Transaction.Comparison;
import io.kadmos.dht.register.transaction.Transaction.Step;
import io.kadmos.dht.register.transaction.TransactionOutcome.Committed;
import io.kadmos.simulation.checkers.History;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.World;
import io.kadmos.simulation.script.Scenario;

/**
 * Clients that take snapshots of three prefixes, whose states are numbered (protocol.md X12). A snapshot must be one
 * of these states, and no older than a state that was known before its request.
 *
 * <ul>
 * <li>{@code set/}: a transaction replaces three keys, deletes one and creates one. One value needs its own read.
 * <li>{@code token/}: a transaction deletes the only key and creates another, so no version shows the change.
 * <li>{@code relay/}: one single write creates a key, and another deletes its predecessor.
 * </ul>
 *
 * A reader that may read only two of the prefixes takes one snapshot of both.
 */
public final class RangeSnapshotClients {

    private static final int READERS = 4;
    private static final int LAST_STATE = 60;
    private static final long MAX_THOUGHT_NANOS = 100_000_000L;
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final World world;
    private final Cluster cluster;
    private final History history;
    private final RandomGenerator random;
    private final Chain set = new Chain("set/", List.of("a", "b", "long"));
    private final Chain token = new Chain("token/", List.of());
    private final Chain relay = new Chain("relay/", List.of());
    private int readers;
    private boolean isActive;

    /** The states of a prefix. State 0 is empty. */
    private static final class Chain {

        private final String prefix;
        private final List<String> replaced;
        /** The latest state that a writer or a reader has seen. */
        private int known;

        Chain(String prefix, List<String> replaced) {
            this.prefix = prefix;
            this.replaced = replaced;
        }

        /** The order of the names differs from that of the states. */
        Key item(int state) {
            return Key.of(prefix + "item-" + state * 37 % 10 + "-" + state);
        }

        List<Key> keys(int state) {
            return state == 0
                    ? List.of()
                    : Stream.concat(replaced.stream().map(name -> Key.of(prefix + name)), Stream.of(item(state)))
                            .sorted().toList();
        }
    }

    public RangeSnapshotClients(World world, Cluster cluster, History history, long seed) {
        this.world = world;
        this.cluster = cluster;
        this.history = history;
        this.random = new SplittableRandom(seed ^ 0x72616e6765L);
        if (random.nextInt(4) == 0) {
            insist(READERS);
        }
    }

    /** Makes the clients work, as they otherwise do in a quarter of the seeds. */
    public void insist(int readerCount) {
        readers = readerCount;
        isActive = true;
    }

    public void start() {
        if (isActive) {
            think(() -> advance(set, 1));
            think(() -> advance(token, 1));
            think(() -> pass(1, false));
            Stream.generate(() -> (Runnable) this::read).limit(readers).forEach(this::think);
        }
    }

    public void stop() {
        isActive = false;
    }

    /** A step requires its predecessor. A failed condition proves that an earlier attempt has taken the step. */
    private void advance(Chain chain, int state) {
        List<Step> steps = new ArrayList<>();
        chain.keys(state).forEach(key -> steps.add(new Step.Put(key, body(key, state), null, false)));
        Key started = Key.of("started-" + chain.prefix);
        steps.add(state == 1
                ? new Step.Put(started, body(started, 1), null, false)
                : new Step.Delete(chain.item(state - 1)));
        Comparison next = state == 1
                ? new Comparison(started, new Conditions(null, new Conditions.Tags.Any()))
                : new Comparison(chain.item(state - 1), new Conditions(new Conditions.Tags.Any(), null));
        call(node -> node.transact(new Transaction(List.of(next), steps, List.of(), null), Review.NONE,
                Call.within(TIMEOUT)), outcome -> {
                    int following = outcome instanceof Committed ? state + 1 : state;
                    chain.known = Math.max(chain.known, following - 1);
                    if (following <= LAST_STATE) {
                        think(() -> advance(chain, following));
                    }
                });
    }

    private void pass(int state, boolean deletes) {
        Key key = relay.item(deletes ? state - 1 : state);
        Mutation mutation = new Mutation(OpId.once(random.nextLong()), Conditions.NONE,
                deletes ? new Effect.Delete() : new Effect.Put(body(key, state), null));
        call(node -> node.write(key, mutation, Call.within(TIMEOUT)), outcome -> {
            if (!(outcome instanceof Written)) {
                think(() -> pass(state, deletes));
            } else if (!deletes) {
                relay.known = Math.max(relay.known, state);
                pass(state, true);
            } else if (state < LAST_STATE) {
                think(() -> pass(state + 1, false));
            }
        });
    }

    private void read() {
        List<Chain> chains = switch (random.nextInt(4)) {
            case 0 -> List.of(set);
            case 1 -> List.of(token);
            case 2 -> List.of(relay);
            default -> List.of(set, token);
        };
        List<Integer> oldest = chains.stream().map(chain -> chain.known).toList();
        KeyRanges ranges = KeyRanges.of(KeyRange.of("", ""), chains.stream().map(chain -> chain.prefix).toList());
        call(node -> node.listSnapshot(ranges, ListingDetail.SMALL_VALUES, Call.within(TIMEOUT)), outcome -> {
            if (outcome instanceof RangePage page) {
                history.count("RangeSnapshot");
                chains.forEach(chain -> check(chain, oldest.get(chains.indexOf(chain)),
                        page.keys().stream().filter(key -> key.name().startsWith(chain.prefix)).toList()));
            } else if (outcome instanceof NotApplied(var reason)) {
                history.count(reason == NotApplied.Reason.RANGE_CHANGING ? "RangeChanging" : "NoRangeSnapshot");
            }
            if (Math.min(set.known, Math.min(token.known, relay.known)) < LAST_STATE) {
                think(this::read);
            }
        });
    }

    /** A late put can bring an old key of the relay back, so only its newest key counts. */
    private void check(Chain chain, int oldest, List<Found> keys) {
        List<Integer> states = keys.stream().map(RangeSnapshotClients::state).toList();
        int state = states.stream().reduce(0, Math::max);
        boolean isWhole = chain == relay || (states.stream().allMatch(each -> each == state)
                && keys.stream().map(Found::key).toList().equals(chain.keys(state))
                && keys.stream().map(Found::version).distinct().count() <= 1);
        if (!isWhole || state < oldest) {
            world.findings().add("a snapshot of " + chain.prefix + " after state " + oldest + " has the keys "
                    + keys.stream().map(Found::name).toList() + " of the states " + states);
        }
        chain.known = Math.max(chain.known, state);
    }

    private static Body body(Key key, int state) {
        String text = state + " ".repeat(key.text().endsWith("long") ? KeyEntry.MAX_VALUE_BYTES : 0);
        return Scenario.body(text);
    }

    private static int state(Found found) {
        byte[] text = Objects.requireNonNull(found.body()).value().array();
        return Integer.parseInt(new String(text, StandardCharsets.UTF_8).strip());
    }

    private void think(Runnable then) {
        world.scheduler().after(random.nextLong(MAX_THOUGHT_NANOS), () -> {
            if (isActive) {
                then.run();
            }
        });
    }

    /** Reports the outcome, or null for a refused or broken connection. */
    private <T> void call(Function<Node, CompletableFuture<T>> request, Consumer<@Nullable T> done) {
        List<Machine> able = cluster.machines().stream()
                .filter(Machine::isServing)
                .toList();
        if (able.isEmpty()) {
            done.accept(null);
            return;
        }
        Machine through = able.get(random.nextInt(able.size()));
        CompletableFuture<T> first = new CompletableFuture<>();
        through.connect(() -> first.complete(null));
        var _ = request.apply(through.node().orElseThrow()).whenComplete((outcome, thrown) -> {
            if (thrown == null) {
                first.complete(outcome);
            } else {
                first.completeExceptionally(thrown);
            }
        });
        var _ = first.thenAccept(done).whenComplete((_, thrown) -> {
            if (thrown != null) {
                world.bug("a client of range snapshots", thrown);
            }
        });
    }
}
