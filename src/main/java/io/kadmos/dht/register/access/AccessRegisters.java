package io.kadmos.dht.register.access;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.IdPrefix;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.quorum.Parallel;
import io.kadmos.dht.record.AccessDocument;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.AccessOutcome;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.Refused;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.register.coordinator.RegisterClient;
import io.kadmos.dht.register.coordinator.read.ReadRun;
import io.kadmos.dht.register.coordinator.round.AsyncSemaphore;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.register.coordinator.round.Permit;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;
import io.kadmos.dht.register.coordinator.round.RoundCount;
import io.kadmos.dht.storage.NodeMetadata;

/**
 * Reads and writes the 16 registers of the access document, and merges what it reads into this node's saved copy
 * (protocol.md D1, D4). Reads share no queue and no memory permit with clients, so an overload does not starve them.
 * {@link #document} is thread-safe; everything else runs on the event loop.
 */
public final class AccessRegisters {

    /** One key in each sixteenth of the ID space. The first register orders the edits. */
    public static final List<Key> KEYS = IntStream.range(0, 16)
            .mapToObj(index -> Key.withSuffix(Key.ACCESS_PREFIX, new IdPrefix(4, index))).toList();

    /** The time limit of a write, and of the read of a changed body. */
    static final Call TRANSFER = Call.within(Duration.ofSeconds(5));

    private static final int MAX_FETCHES = 2;

    private final RegisterClient registers;
    private final GatewayContext gateway;
    private final NodeMetadata metadata;
    private final AsyncSemaphore fetches = new AsyncSemaphore(MAX_FETCHES);
    /** The latest version of each register that the copy includes. Never iterated, like the next two fields. */
    private final Map<Key, Version> merged = new HashMap<>();
    /** The registers whose merged version equals the copy. */
    private final Set<Key> upToDate = new HashSet<>();
    private final Set<Key> repairing = new HashSet<>();
    private volatile AccessDocument document;
    private Runnable listener = () -> {};

    /** Starts with the saved copy. The rounds of its reads are not counted among those of clients. */
    public AccessRegisters(RegisterClient registers, NodeMetadata metadata) {
        this.registers = registers;
        this.gateway = registers.gateway().tracedBy(new RoundCount(_ -> {}))
                .withPermits(new AsyncSemaphore(MAX_FETCHES));
        this.metadata = metadata;
        this.document = metadata.accessDocument();
    }

    GatewayContext gateway() {
        return gateway;
    }

    AccessDocument document() {
        return document;
    }

    void onChange(Runnable changed) {
        listener = changed;
    }

    /** Merges a document into the copy, and saves the result. */
    void learn(AccessDocument other) {
        AccessDocument next = document.merge(other);
        if (!next.equals(document)) {
            document = next;
            upToDate.clear();
            metadata.rememberAccessDocument(next);
            listener.run();
        }
    }

    /** Reports whether the copy now includes what the register held when this call began. */
    void read(Key key, Duration timeout, Consumer<Boolean> done) {
        ReadRun.ofHeader(gateway, key, Deadline.of(Call.within(timeout), gateway.loop()),
                ending -> readEnded(key, ending, done)).start();
    }

    private void readEnded(Key key, ReadRun.Ending ending, Consumer<Boolean> done) {
        switch (ending) {
            case ReadRun.Ending.Failed _ -> done.accept(false);
            case ReadRun.Ending.NeedsIdentityRound() ->
                registers.repair(key, TRANSFER, outcome -> found(key, outcome, done));
            case ReadRun.Ending.Agreed(var held) when isMerged(key, held) -> done.accept(true);
            case ReadRun.Ending.Agreed(var held) when held.hasBody() -> found(key, held.read(), done);
            case ReadRun.Ending.Agreed(var held) -> fetch(key, held, done);
        }
    }

    private boolean isMerged(Key key, ReplicaValue held) {
        return held.header() != null && held.header().version().equals(merged.get(key));
    }

    /**
     * Reads and merges a register's document, unless it is merged already. A fetch has its whole time limit after its
     * wait, so that a slow link still completes some.
     */
    private void fetch(Key key, ReplicaValue held, Consumer<Boolean> done) {
        Permit turn = new Permit(fetches);
        turn.hold(Deadline.of(TRANSFER, gateway.loop()), () -> {
            if (isMerged(key, held)) {
                turn.end(done, true);
            } else {
                new ReadRun(gateway, key, Deadline.of(TRANSFER, gateway.loop()), () -> {},
                        ending -> turn.end(same -> readEnded(key, same, done), ending)).start();
            }
        }, () -> done.accept(false));
    }

    private void found(Key key, ReadOutcome outcome, Consumer<Boolean> done) {
        if (outcome instanceof Read(var value)) {
            AccessDocument held = decode(value.map(Read.Value::body).orElse(null));
            learn(held);
            value.ifPresentOrElse(present -> merged.put(key, present.version()), () -> merged.remove(key));
            if (held.equals(document)) {
                upToDate.add(key);
            } else {
                upToDate.remove(key);
            }
        }
        done.accept(outcome instanceof Read);
    }

    /**
     * Merges what any one member of each register holds; empty if none responds. The first register is left out,
     * because only there can a member hold an edit that was never chosen.
     */
    void readWithoutQuorum(Call call, Consumer<Optional<AccessDocument>> done) {
        Set<AccessDocument> found = new LinkedHashSet<>();
        Parallel.forEach(KEYS.subList(1, KEYS.size()), KEYS.size(),
                (key, ended) -> registers.readLocal(key, call, outcome -> {
                    if (outcome instanceof Read(var value)) {
                        found.add(decode(value.map(Read.Value::body).orElse(null)));
                    }
                    ended.run();
                }), () -> done.accept(found.stream().reduce(AccessDocument::merge)));
    }

    /** Updates a register that has just been read, if it is behind. After a failure, a later poll tries again. */
    void repairIfBehind(Key key) {
        if (!upToDate.contains(key) && repairing.add(key)) {
            write(key, document, Long.MAX_VALUE, TRANSFER, _ -> repairing.remove(key));
        }
    }

    /** Merges a document into a register, unless the register's revision is above a maximum. */
    void write(Key key, AccessDocument added, long maxRevision, Call call, Consumer<WriteOutcome> done) {
        registers.write(key, new Mutation(OpId.once(gateway.random().nextLong()), Conditions.NONE,
                new Mutation.Effect.Update(new Merge(added, maxRevision), null)), call, done);
    }

    /** Whether the register includes the document after a {@link #write}. */
    static boolean isStored(WriteOutcome outcome) {
        return outcome instanceof Written || outcome instanceof Refused(Unchanged _);
    }

    private static AccessDocument decode(@Nullable Body body) {
        return body == null ? AccessDocument.EMPTY : AccessDocument.decode(ByteBuffer.wrap(body.value().array()));
    }

    private record Unchanged() implements Refused.Reason {}

    private record Merge(AccessDocument added, long maxRevision) implements Mutation.Function {

        @Override
        public Mutation.Next apply(@Nullable Body present) {
            AccessDocument held = decode(present);
            if (held.revision() > maxRevision) {
                return new Mutation.Next.None(AccessOutcome.CONFLICT);
            }
            AccessDocument next = held.merge(added);
            if (next.equals(held)) {
                return new Mutation.Next.None(new Unchanged());
            }
            byte[] bytes = next.encode();
            return bytes.length > Body.MAX_VALUE_BYTES
                    ? new Mutation.Next.None(AccessOutcome.TOO_LARGE)
                    : new Mutation.Next.Value(new Body("", Bytes.wrap(bytes)));
        }

        /** A full disk must not prevent a revocation. */
        @Override
        public boolean needsFreeSpace() {
            return false;
        }
    }
}
