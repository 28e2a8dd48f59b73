package io.kadmos.service.policy;

import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.ListingDetail;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.format.Json;
import io.kadmos.problem.Problem;
import io.kadmos.service.api.Requester;
import io.kadmos.service.store.KeyOperations;
import io.kadmos.service.store.NodeCalls;
import io.kadmos.service.store.Results;
import io.kadmos.service.store.RetryPolicy;

/**
 * Records the times before which keys may have vanished from a history without a trace (protocol.md P6): its start, a
 * shorter {@code keep}, and a restore. They are facts about this cluster, so they are stored in internal keys, which no
 * backup contains. Each node records the policies that it puts in force, whether they are stored or come from its file.
 * Thread-safe; blocks.
 */
@Component
public final class HistoryGaps implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(HistoryGaps.class);
    /** Has all periods. With the hash of a history's prefix, it is the key whose version is the time of a restore. */
    private static final String REGISTER = "\0h";
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final int SAMPLED_COPIES = 100;
    private static final Results RESULTS = new Results(Body.MAX_VALUE_BYTES);

    private final Node node;
    private final NodeCalls calls;
    private final KeyOperations store;
    private final RandomGenerator random = new SecureRandom();
    private final Queue<InForce> unrecorded = new ConcurrentLinkedQueue<>();
    private final Semaphore changes = new Semaphore(0);
    private final Thread recorder = Thread.ofVirtual().name("history-gaps").unstarted(this::recordChanges);
    private volatile Policies latest = Policies.NONE;
    private volatile @Nullable Runnable refresh;

    /** Before {@code until}, the history may lack keys. The reasons are part of the HTTP API. */
    public record Gap(String reason, Instant until) {}

    /** The policies that this node had from some time on. Those of its start may be outdated. */
    private record InForce(Policies policies, long sinceNanos, boolean isOfStart) {}

    HistoryGaps(Node node, NodeCalls calls, KeyOperations store) {
        this.node = node;
        this.calls = calls;
        this.store = store;
    }

    /** Takes note of the policies that this node has put in force. Does not block. */
    public void policiesChanged(Policies next) {
        latest = next;
        if (refresh != null) {
            unrecorded.add(new InForce(next, System.nanoTime(), false));
            changes.release();
        }
    }

    /**
     * Begins to record, once the node has loaded its policies.
     *
     * @param awaitChanges waits until the policies are current, and throws if the node must serve no keys
     */
    public void start(Runnable awaitChanges) {
        refresh = awaitChanges;
        unrecorded.add(new InForce(latest, System.nanoTime(), true));
        recorder.start();
    }

    private void recordChanges() {
        try {
            while (true) {
                try {
                    recordAll();
                    changes.acquire();
                } catch (Problem problem) {
                    LOG.debug("cannot record the start of the histories yet: {}", problem.getMessage());
                    Thread.sleep(PAUSE);
                }
            }
        } catch (InterruptedException _) {
            // The node stops. Its next start records the policies that it has then.
        }
    }

    private synchronized void recordAll() {
        Objects.requireNonNull(refresh).run();
        for (InForce next = unrecorded.peek(); next != null; next = unrecorded.peek()) {
            // Policies from the disk that have been replaced since must not end a history that others have begun.
            var _ = record(next, next.isOfStart && unrecorded.size() > 1);
            unrecorded.remove();
        }
    }

    /** Makes the stored periods agree with the policies, and returns those periods. */
    private List<HistoryPeriod> record(InForce inForce, boolean onlyAdds) {
        while (true) {
            Optional<Read.Value> found = read(Key.of(REGISTER));
            Instant since = now().minusNanos(System.nanoTime() - inForce.sinceNanos);
            List<HistoryPeriod> stored = found.stream()
                    .map(value -> Json.parse(new String(value.body().value().array(), StandardCharsets.UTF_8)))
                    .flatMap(json -> json.orElseThrow().list("periods", Json.class).stream()).map(HistoryPeriod::of)
                    .toList();
            List<HistoryPeriod> next = new ArrayList<>(onlyAdds ? stored : List.of());
            for (Policy policy : inForce.policies.all().stream().filter(Policy::keepsHistory).toList()) {
                Optional<HistoryPeriod> known = stored.stream().filter(each -> each.isOf(policy)).findFirst();
                if (known.isEmpty()) {
                    next.add(HistoryPeriod.begun(policy, since,
                            found.isEmpty() && inForce.isOfStart && hasCopiesBefore(policy, since)));
                } else if (!onlyAdds) {
                    next.add(known.get().keeping(Objects.requireNonNull(policy.history()).keep(), since));
                }
            }
            // Even an empty register shows that a later history is not one of 0.13.0.
            if ((found.isPresent() && next.equals(stored)) || tryWrite(Key.of(REGISTER),
                    new Json().put("periods", next.stream().map(HistoryPeriod::toJson).toList()).toString(),
                    Conditions.NONE.andUnchanged(found.map(Read.Value::version)))) {
                return next;
            }
        }
    }

    private boolean hasCopiesBefore(Policy policy, Instant time) {
        KeyRange archive = KeyRange.of(Objects.requireNonNull(policy.history()).prefix(), "");
        try (var page = store.listings().list(Requester.NODE, new KeyRanges(List.of(archive)), SAMPLED_COPIES,
                ListingDetail.METADATA)) {
            return page.get().keys().stream().anyMatch(copy -> copy.version().time().isBefore(time));
        }
    }

    /**
     * The gaps of a history that reach into the time of its {@code keep}.
     *
     * @throws Problem if they cannot be read
     */
    List<Gap> of(Policy.History history) {
        recordAll();
        Instant now = now();
        List<Gap> gaps = new ArrayList<>();
        // A node without the policy may have ended the period.
        record(new InForce(latest, System.nanoTime(), false), true).stream()
                .filter(each -> each.archive().equals(history.prefix()))
                .forEach(period -> {
                    gaps.add(new Gap(period.isOlder() ? "unrecorded" : "started", period.since()));
                    gaps.add(new Gap("shorter-keep", period.expiredUntil(now)));
                });
        read(restoreOf(history)).ifPresent(mark -> gaps.add(new Gap("restored", mark.version().time())));
        return gaps.stream().filter(gap -> gap.until.isAfter(now.minus(history.keep()))).toList();
    }

    /** Records one import in each history that it writes to, or whose keys it writes. Thread-safe. */
    public final class Restore {

        private final Supplier<Policies> policies;
        private final Map<Key, Boolean> recorded = new ConcurrentHashMap<>();

        Restore(Supplier<Policies> policies) {
            this.policies = policies;
        }

        /** Like {@link #record}, if a write has succeeded. Returns its outcome. */
        public WriteOutcome recording(Key key, WriteOutcome outcome) {
            if (outcome instanceof Written) {
                record(key);
            }
            return outcome;
        }

        /**
         * Must follow the write of a key.
         *
         * @throws Problem if that write must be repeated, or reported as failed
         */
        public void record(Key key) {
            Policy policy = policies.get().of(key);
            if (policy != null && policy.history() != null) {
                recorded.computeIfAbsent(restoreOf(policy.history()), mark -> tryWrite(mark, "", Conditions.NONE));
            }
        }

        /**
         * Extends the gaps to the end of the import.
         *
         * @throws Problem if that fails
         */
        public void recordEnd(RetryPolicy retries) throws InterruptedIOException {
            try {
                for (Key mark : recorded.keySet()) {
                    retries.retry(() -> tryWrite(mark, "", Conditions.NONE));
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the node is stopping");
            }
        }
    }

    /** The time on which the cluster agrees. A node that has just started may not know it yet. */
    Instant now() {
        return calls.await(node.time()).instant().orElseGet(Instant::now);
    }

    private static Key restoreOf(Policy.History history) {
        return Key.of(REGISTER + Key.of(history.prefix()).id().hex());
    }

    private Optional<Read.Value> read(Key key) {
        return Results.read(calls.await(node.get(key, Consistency.LINEARIZABLE, calls.of(Requester.NODE))));
    }

    /** Returns false if the conditions do not hold. */
    private boolean tryWrite(Key key, String text, Conditions conditions) {
        Body body = new Body("text/plain", Bytes.wrap(text.getBytes(StandardCharsets.UTF_8)));
        WriteOutcome outcome = calls.await(node.write(key,
                new Mutation(OpId.once(random.nextLong()), conditions, new Mutation.Effect.Put(body, null)),
                calls.of(Requester.NODE)));
        return !(outcome instanceof PreconditionFailed) && RESULTS.written(outcome, true).hasChanged();
    }

    @Override
    public void close() {
        recorder.interrupt();
    }
}
