package io.kadmos.dht.register.coordinator;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.BodyInclusion;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.register.coordinator.write.GroupCalls;
import io.kadmos.dht.register.coordinator.write.KeyQueues;
import io.kadmos.dht.register.coordinator.write.Write;
import io.kadmos.dht.register.coordinator.write.WriteGroup;
import io.kadmos.dht.register.coordinator.write.WriteGroup.Part;

/**
 * Collects the small puts and deletes of batches, folders and evictions into groups (protocol.md R37, R40).
 *
 * <p>
 * A group saves most of the messages, but it waits for its writes, and needs two round trips where a single write needs
 * one. The first writes of a burst therefore run singly, and only those that arrive meanwhile form groups. Event loop
 * only.
 */
final class WriteGroups {

    private static final int MAX_BYTES = 256 << 10;
    /** The lines of a batch reach the event loop one by one. A group starts when none has come for this time. */
    private static final Duration LINGER = Duration.ofMillis(1);
    /** While writes keep coming or other groups are running, a group waits this long to become full. */
    private static final Duration MAX_LINGER = Duration.ofMillis(8);
    /** The longest pause within a burst, in which a client reads its results and sends further lines. */
    private static final Duration MAX_PAUSE = Duration.ofMillis(200);

    private final GatewayContext gateway;
    private final KeyQueues queues;
    private final Singles singles;
    private final int shortBurst;
    private final BulkWrites paced;
    private final GroupBacklogs backlogs;
    private final Queue<Waiting> line = new ArrayDeque<>();
    private int running;
    /** The uptime until which writes belong to the burst of the latest group. */
    private Duration burstEnd = Duration.ZERO;
    private boolean isPolling;
    /** Whether a write has joined the line since the latest poll. */
    private boolean isGrowing;

    /** How a gateway runs a write on its own. */
    interface Singles {

        /** The operation of a mutation; null if only {@link #start} can reject or throttle it. */
        @Nullable Write toWrite(Mutation mutation);

        void start(Key key, Mutation mutation, Deadline deadline, Consumer<WriteOutcome> done);

        /** Continues a write that may have sent an ACCEPT in a group (protocol.md R12). */
        void resume(Key key, Mutation mutation, Write write, Deadline deadline, Consumer<WriteOutcome> done);
    }

    /** @param since the uptime at which the write arrived */
    private record Waiting(Key key, Mutation mutation, Deadline deadline, Consumer<WriteOutcome> done, Duration since) {

        int valueBytes() {
            return mutation.effect() instanceof Effect.Put(var body, _) ? body.value().length() : 0;
        }

        boolean hasUsedHalfOfItsTime(Duration now) {
            return now.minus(since).compareTo(deadline.at().minus(now)) >= 0;
        }
    }

    /** @param shortBurst how many concurrent writes run singly if their quorum is near */
    WriteGroups(GatewayContext gateway, KeyQueues queues, Singles singles, int shortBurst) {
        this.gateway = gateway;
        this.queues = queues;
        this.singles = singles;
        this.shortBurst = shortBurst;
        this.paced = new BulkWrites(gateway);
        this.backlogs = new GroupBacklogs(gateway);
    }

    /** Runs a write that is part of bulk work, in a group or singly. */
    void write(Key key, Mutation mutation, Deadline deadline, Consumer<WriteOutcome> done) {
        Waiting write = new Waiting(key, mutation, deadline, done, gateway.loop().uptime());
        if (key.isInternal() || mutation.effect() instanceof Effect.Update
                || write.valueBytes() > BodyInclusion.MEDIUM_BYTES || isInShortBurst(write)) {
            runSingly(write);
        } else {
            line.add(write);
            isGrowing = true;
            startIfDue();
        }
    }

    /** Between zones, as many writes run singly as can run at once, because none of them would gain any time. */
    private boolean isInShortBurst(Waiting write) {
        int count = paced.count();
        if (count < shortBurst && line.isEmpty() && running == 0 && write.since.compareTo(burstEnd) >= 0) {
            return true;
        }
        return count < BulkWrites.MAX_RUNNING && !gateway.hasNearQuorum(write.key);
    }

    /** Tries the keyed puts of an import as one group, and reports the keys that it has created. */
    void createAll(Map<Key, Mutation> puts, Deadline deadline, Consumer<List<Key>> done) {
        List<Part> parts = new ArrayList<>();
        List<Key> created = new ArrayList<>();
        puts.forEach((key, put) -> {
            Write write = put.op().isKeyed() && put.effect() instanceof Effect.Put(var body, _) && !Manifest.isIn(body)
                    ? singles.toWrite(put)
                    : null;
            if (write != null) {
                parts.add(new Part(key, write, deadline, outcome -> {
                    if (outcome instanceof Written) {
                        created.add(key);
                    }
                }));
            }
        });
        new WriteGroup(gateway, new GroupCalls.OfImport(gateway.members()), parts, deadline)
                .start(() -> done.accept(created));
    }

    private void startIfDue() {
        if (line.size() >= Request.MAX_BATCH && !backlogs.hasBusyMember()) {
            start();
        }
        if (!line.isEmpty() && !isPolling) {
            isPolling = true;
            gateway.loop().schedule(LINGER, this::poll);
        }
    }

    private void poll() {
        isPolling = false;
        Duration now = gateway.loop().uptime();
        while (!line.isEmpty() && isDue(now)) {
            start();
        }
        isGrowing = false;
        startIfDue();
    }

    private boolean isDue(Duration now) {
        if (backlogs.hasBusyMember()) {
            return line.stream().anyMatch(write -> write.hasUsedHalfOfItsTime(now));
        }
        return (running == 0 && !isGrowing) || now.minus(line.element().since).compareTo(MAX_LINGER) >= 0;
    }

    private void start() {
        boolean isWorthwhile = line.size() >= shortBurst / 2 && !hasFullMember();
        List<Part> parts = new ArrayList<>();
        for (int bytes = 0; !line.isEmpty() && parts.size() < Request.MAX_BATCH && bytes < MAX_BYTES;) {
            Waiting next = line.remove();
            Write write = isWorthwhile && mayJoin(next) ? singles.toWrite(next.mutation) : null;
            if (write != null && queues.enterIfIdle(next.key)) {
                parts.add(new Part(next.key, write, next.deadline, outcome -> ended(next, write, outcome)));
                bytes += next.key.length() + next.valueBytes();
            } else {
                runSingly(next);
            }
        }
        parts.stream().map(Part::deadline).min(Comparator.comparing(Deadline::at)).ifPresent(first -> {
            running++;
            new WriteGroup(gateway, backlogs, parts, new Deadline(first.loop(), first.at(), first.trace()))
                    .start(() -> {
                        running--;
                        burstEnd = gateway.loop().uptime().plus(MAX_PAUSE);
                    });
        });
    }

    /** A group does not wait for the promise of such a member, which must reject the writes (protocol.md S2). */
    private boolean hasFullMember() {
        Set<Member> members = gateway.table().roster().members();
        return members.stream().anyMatch(member -> gateway.members().space().isFull(member.node()));
    }

    /** A write that cannot succeed would delay the others, or end their time early. */
    private boolean mayJoin(Waiting write) {
        return !write.deadline.hasPassed()
                && gateway.configurationOf(write.key).filter(gateway.members()::hasLikelyMajority).isPresent();
    }

    private void ended(Waiting part, Write write, @Nullable WriteOutcome outcome) {
        queues.leave(part.key);
        if (outcome == null) {
            paced.run(part.key, part.deadline, part.done,
                    done -> singles.resume(part.key, part.mutation, write, part.deadline, done));
        } else {
            part.done.accept(outcome);
        }
    }

    private void runSingly(Waiting write) {
        paced.run(write.key, write.deadline, write.done,
                done -> singles.start(write.key, write.mutation, write.deadline, done));
    }
}
