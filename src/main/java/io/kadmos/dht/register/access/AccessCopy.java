package io.kadmos.dht.register.access;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.membership.peer.Moment;
import io.kadmos.dht.record.AccessDocument;
import io.kadmos.dht.register.FailureCause;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.runtime.EventLoop;

/**
 * Keeps this node's copy of the access document fresh (protocol.md D3).
 *
 * <p>
 * A request must obey every change that has succeeded, but must not cost a read. So a change is written to all 16
 * registers and then waits for {@link #MAX_AGE}, and a node serves requests only while it has read any one register
 * within that time. The age counts from the beginning of the read, because its response may be delayed for any time.
 *
 * <p>
 * {@link #document} and {@link #isFresh} are thread-safe; everything else runs on the event loop.
 */
public final class AccessCopy {

    /** How long a read keeps the copy fresh. All versions must agree on it. */
    public static final Duration MAX_AGE = Duration.ofSeconds(3);

    /** While requests wait, a new read begins this often, because earlier reads back off. */
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(250);
    private static final Call SURVIVORS = Call.within(Duration.ofSeconds(1));

    private final AccessRegisters registers;
    private final GatewayContext gateway;
    private final EventLoop loop;
    /** In the order of their arrival. */
    private final SequencedSet<Waiter> waiters = new LinkedHashSet<>();
    /** When the latest successful read began. It is set after the document, so other threads must read it first. */
    private volatile @Nullable Moment lastRead;
    /** The copy with what single members hold, until the first read of a quorum. It is never saved or written. */
    private volatile @Nullable AccessDocument provisional;
    private final List<Runnable> awaitingSurvivors = new ArrayList<>();
    private Duration nextReadOfAll = Duration.ZERO;
    private int position;
    private boolean isRetrying;
    private boolean isClosed;

    /** A copy that is not fresh, even if it was saved a moment ago. */
    public AccessCopy(AccessRegisters registers) {
        this.registers = registers;
        this.gateway = registers.gateway();
        this.loop = gateway.loop();
        this.position = Math.floorMod(gateway.proposer(), AccessRegisters.KEYS.size());
    }

    /** A request that waits for a read. */
    private final class Waiter {

        private final Moment arrival = now();
        private final Consumer<Optional<NotApplied>> done;
        private final EventLoop.Timer timeout;

        Waiter(Call call, Consumer<Optional<NotApplied>> done) {
            this.done = done;
            this.timeout = loop.schedule(call.timeout(), () -> end(Optional.of(new NotApplied(diagnose()))));
        }

        void end(Optional<NotApplied> failure) {
            waiters.remove(this);
            timeout.cancel();
            done.accept(failure);
        }
    }

    public AccessDocument document() {
        return registers.document();
    }

    /** What requests must obey. Thread-safe. */
    public AccessDocument inForce() {
        return Objects.requireNonNullElseGet(provisional, this::document);
    }

    /** Whether any member has returned a register since the start. Thread-safe. */
    public boolean isInformed() {
        return lastRead != null || provisional != null;
    }

    /** Tries to learn what the reachable members know, for a request that needs no quorum (protocol.md D5). */
    public void askSurvivors(Runnable done) {
        awaitingSurvivors.add(done);
        if (awaitingSurvivors.size() == 1) {
            registers.readWithoutQuorum(SURVIVORS, found -> {
                found.filter(_ -> lastRead == null).ifPresent(known -> provisional = inForce().merge(known));
                List<Runnable> waiting = List.copyOf(awaitingSurvivors);
                awaitingSurvivors.clear();
                waiting.forEach(Runnable::run);
            });
        }
    }

    /** Whether a request that arrives now may use the copy. */
    public boolean isFresh() {
        return isFreshAt(now());
    }

    /**
     * Whether the copy was read recently enough for a request that arrived at this moment. Both clocks count, because
     * the monotonic one may stop while a machine is suspended.
     */
    private boolean isFreshAt(Moment arrival) {
        Moment read = lastRead;
        return read != null && arrival.since(read).compareTo(MAX_AGE) <= 0
                && !arrival.wall().isAfter(read.wall().plus(MAX_AGE));
    }

    /** Polls until {@link #close}, and reports each change of the copy. */
    public void startPolling(Duration interval, Runnable changed) {
        registers.onChange(changed);
        poll(interval, loop.uptime());
    }

    public void close() {
        isClosed = true;
    }

    private void poll(Duration interval, Duration previous) {
        if (isClosed) {
            return;
        }
        Duration began = loop.uptime();
        loop.schedule(interval, () -> poll(interval, began));
        if (hasReadSince(previous)) {
            read(nextKey());
        } else {
            readAllOrNext();
        }
    }

    private boolean hasReadSince(Duration uptime) {
        Moment read = lastRead;
        return read != null && read.uptime().compareTo(uptime) >= 0;
    }

    /** Reports no failure as soon as a request that arrives now may use the copy. */
    public void awaitFresh(Call call, Consumer<Optional<NotApplied>> done) {
        if (isFresh()) {
            done.accept(Optional.empty());
        } else if (AccessRegisters.KEYS.stream().allMatch(key -> gateway.configurationOf(key).isEmpty())) {
            done.accept(Optional.of(new NotApplied(NotApplied.Reason.NO_CONFIGURATION)));
        } else {
            waiters.add(new Waiter(call, done));
            if (!isRetrying) {
                retry();
            } else if (waiters.size() == 1) {
                readAllOrNext();
            }
        }
    }

    /** No register was readable, so the one that was tried last stands for all. */
    private FailureCause diagnose() {
        return gateway.diagnosis().explain(NotApplied.Reason.TIMED_OUT, List.of(AccessRegisters.KEYS.get(position)));
    }

    private void retry() {
        isRetrying = !waiters.isEmpty() && !isClosed;
        if (isRetrying) {
            loop.schedule(RETRY_INTERVAL, this::retry);
            readAllOrNext();
        }
    }

    /** Reads of all registers never overlap, which limits what they add to an overload. */
    private void readAllOrNext() {
        if (loop.uptime().compareTo(nextReadOfAll) >= 0 && AccessRegisters.KEYS.stream().anyMatch(this::isPromising)) {
            nextReadOfAll = loop.uptime().plus(MAX_AGE);
            AccessRegisters.KEYS.forEach(this::read);
        } else {
            read(nextKey());
        }
    }

    /** The next register that is likely to have a quorum, or simply the next if there is none. */
    private Key nextKey() {
        List<Key> keys = AccessRegisters.KEYS;
        position = IntStream.rangeClosed(position + 1, position + keys.size())
                .filter(index -> isPromising(keys.get(index % keys.size()))).findFirst().orElse(position + 1)
                % keys.size();
        return keys.get(position);
    }

    private boolean isPromising(Key key) {
        return gateway.configurationOf(key).filter(gateway.members()::hasLikelyMajority).isPresent();
    }

    private void read(Key key) {
        Moment began = now();
        registers.read(key, MAX_AGE, isRead -> {
            if (isRead) {
                refreshed(began);
                registers.repairIfBehind(key);
            }
        });
    }

    private void refreshed(Moment began) {
        provisional = null;
        if (!hasReadSince(began.uptime().plusNanos(1))) {
            lastRead = began;
        }
        // A read that began after the arrival counts even if the wall clock was set back in between.
        waiters.stream().filter(each -> isFreshAt(each.arrival) || hasReadSince(each.arrival.uptime())).toList()
                .forEach(each -> each.end(Optional.empty()));
    }

    private Moment now() {
        return new Moment(loop.uptime(), loop.wallTime());
    }
}
