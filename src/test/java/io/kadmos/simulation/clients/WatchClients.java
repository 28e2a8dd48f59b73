package io.kadmos.simulation.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.KeyChange;
import io.kadmos.dht.register.RangePage;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.dht.register.ResumePoint;
import io.kadmos.dht.register.Subscriber;
import io.kadmos.dht.register.WatchHandle;
import io.kadmos.dht.register.WatchedKeys;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.checkers.Attempt;
import io.kadmos.simulation.checkers.Attempt.Outcome;
import io.kadmos.simulation.checkers.History;
import io.kadmos.simulation.checkers.History.Ongoing;
import io.kadmos.simulation.checkers.RegisterState;
import io.kadmos.simulation.checkers.Values;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.World;

/**
 * Subscribers that watch the keys of other clients, each through one node after another, and list the keys once at the
 * start. Every change event must be a state that some read could have returned. At the end, each subscriber must know
 * the latest state of every key (protocol.md R22).
 */
public final class WatchClients {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final long HEARTBEAT_NANOS = 1_000_000_000L;
    private static final int MAX_CLIENTS = 3;
    private static final int LIMIT = 1_000;
    private static final KeyRange ALL = KeyRange.of("key-", "");
    private static final KeyRanges RANGES = new KeyRanges(List.of(ALL));

    private final World world;
    private final Cluster cluster;
    private final RandomGenerator random;
    private final List<Client> clients = new ArrayList<>();
    private final Workload workload;
    private boolean isHealed;

    public WatchClients(World world, Cluster cluster, Workload workload, SimulationOptions options) {
        this.world = world;
        this.cluster = cluster;
        this.workload = workload;
        this.random = new SplittableRandom(options.seed() ^ 0x666f6c6c6f77L);
        int count = Boolean.getBoolean("simulation.followed")
                ? 1 + random.nextInt(MAX_CLIENTS)
                : Math.max(0, random.nextInt(4 * MAX_CLIENTS) - 3 * MAX_CLIENTS + 1);
        for (int i = 0; i < count; i++) {
            clients.add(new Client(i));
        }
    }

    public void start() {
        clients.forEach(client -> {
            workload.keys().forEach(client::watch);
            client.connect();
        });
    }

    /** From now on, no subscriber disconnects voluntarily. */
    public void heal() {
        isHealed = true;
    }

    /** Describes the subscribers' incorrect key states; empty if all know the latest state of all keys. */
    public List<String> mistakes(Collection<Key> keys) {
        return clients.stream().flatMap(client -> keys.stream().flatMap(key -> client.mistake(key).stream())).toList();
    }

    private Optional<Version> present(Key key) {
        return cluster.members(key).stream().filter(Machine::isServing)
                .flatMap(machine -> cluster.durable(machine, key).stream()).map(StoredRecord::header)
                .filter(header -> !header.tombstone()).findFirst().map(header -> header.version());
    }

    /** One subscriber and its view of the keys. */
    private final class Client {

        private final int number;
        private final Map<Key, Version> known = new HashMap<>();
        /**
         * For each key, a read that lasts from the start until a change event arrives, and returns that event's state.
         */
        private final Map<Key, Ongoing> reads = new HashMap<>();
        private ResumePoint position = ResumePoint.NOW;
        private boolean hasListed;
        private @Nullable Stream stream;

        private Client(int number) {
            this.number = number;
        }

        private void watch(Key key) {
            History history = workload.history();
            reads.put(key, history.begin(history.nextNumber(), key, new Attempt.Action.Get()));
        }

        private void judge(KeyChange change) {
            Ongoing read = random.nextInt(3) == 0 ? reads.remove(change.key()) : null;
            Found value = change.value();
            if (read == null) {
                return;
            }
            if (value == null) {
                read.end(new Outcome.Nothing());
            } else {
                OptionalInt writer = Values.attemptOf(new Body(value.contentType(), Bytes.EMPTY));
                read.end(new Outcome.Found(writer.orElse(RegisterState.ABSENT), value.version()));
            }
        }

        private void connect() {
            List<Machine> serving = cluster.machines().stream().filter(Machine::isServing).toList();
            if (serving.isEmpty()) {
                later(this::connect);
                return;
            }
            Machine through = serving.get(random.nextInt(serving.size()));
            Stream next = new Stream(this, through);
            stream = next;
            through.connect(next::lost);
            through.node().ifPresent(node -> next.watching = node.watch(new WatchedKeys.Many(RANGES), position, next));
            later(next::beat);
        }

        private void later(Runnable task) {
            world.scheduler().after(HEARTBEAT_NANOS / 2 + random.nextLong(HEARTBEAT_NANOS), task);
        }

        private Optional<String> mistake(Key key) {
            Optional<Version> right = present(key);
            Optional<Version> assumed = Optional.ofNullable(known.get(key));
            return right.equals(assumed) && hasListed
                    ? Optional.empty()
                    : Optional.of(
                            "follower " + number + " believes of " + key + " " + assumed + " and not " + right
                                    + (hasListed ? "" : ", since it could not list") + ", through " + stream);
        }
    }

    /** One connection of a subscriber. */
    private final class Stream implements Subscriber {

        private final Client client;
        private final Machine through;
        private final Set<Key> reportedSinceListing = new HashSet<>();
        private @Nullable WatchHandle watching;
        private boolean isLive;
        private boolean isReady = true;
        private boolean isOver;

        private Stream(Client client, Machine through) {
            this.client = client;
            this.through = through;
        }

        private void lost() {
            if (!isOver) {
                isOver = true;
                client.later(client::connect);
            }
        }

        /** Saves the resume position, and occasionally disconnects. */
        private void beat() {
            if (isOver) {
                return;
            }
            if (isLive && watching != null && client.hasListed) {
                client.position = watching.point();
            }
            isReady = isHealed || random.nextInt(4) > 0;
            if (!isHealed && random.nextInt(8) == 0) {
                disconnect();
            } else {
                client.later(this::beat);
            }
        }

        private void disconnect() {
            if (watching != null) {
                watching.end();
            }
            lost();
        }

        @Override
        public void live() {
            isLive = true;
            if (!client.hasListed) {
                through.node().ifPresent(node -> list(node, ALL));
            }
        }

        private void list(Node node, KeyRange range) {
            reportedSinceListing.clear();
            var _ = node.list(new KeyRanges(List.of(range)), LIMIT, Call.within(TIMEOUT)).thenAccept(outcome -> {
                if (isOver) {
                    return;
                }
                if (outcome instanceof RangePage page && page.next() == null) {
                    take(page);
                } else {
                    client.later(() -> list(node, range));
                }
            });
        }

        private void take(RangePage page) {
            Map<Key, Version> listed = page.entries().stream().map(Found.class::cast)
                    .collect(Collectors.toMap(Found::key, Found::version));
            client.known.keySet().removeIf(key -> !reportedSinceListing.contains(key) && !listed.containsKey(key));
            listed.forEach((key, version) -> {
                if (!reportedSinceListing.contains(key)) {
                    client.known.put(key, version);
                }
            });
            client.position = watching == null ? ResumePoint.NOW : watching.point();
            client.hasListed = true;
        }

        /** Occasionally simulates a slow subscriber. */
        @Override
        public boolean isReady() {
            return isReady;
        }

        @Override
        public void changed(KeyChange change) {
            if (isOver) {
                return;
            }
            if (!isLive) {
                world.findings().add(change.key(), "was told before the follower was live");
            }
            client.judge(change);
            reportedSinceListing.add(change.key());
            Found value = change.value();
            if (value == null) {
                client.known.remove(change.key());
            } else {
                client.known.put(change.key(), value.version());
            }
            if (client.hasListed) {
                client.position = change.point();
            }
            if (!isHealed && change.point().hasProgress() && random.nextInt(3) == 0) {
                disconnect(); // in the middle of a catch-up
            }
        }

        @Override
        public void ended(End why) {
            if (!isOver) {
                if (why == End.TOO_OLD) {
                    client.position = ResumePoint.NOW;
                    client.hasListed = false;
                }
                lost();
            }
        }

        @Override
        public String toString() {
            return "node-" + through.index() + (isLive ? "" : ", not live") + (isOver ? ", over" : "");
        }
    }
}
