package io.kadmos.http.lock;

import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.stereotype.Component;

import io.kadmos.access.ClientNetwork;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.Marks;
import io.kadmos.dht.register.KeyChange;
import io.kadmos.dht.register.WatchHandle;
import io.kadmos.dht.register.WatchedKeys;
import io.kadmos.http.common.Exchange;
import io.kadmos.http.connection.ServedConnection;
import io.kadmos.http.watch.LongPolls;
import io.kadmos.http.watch.SubscriberBuffer;
import io.kadmos.http.watch.SubscriberQuota;
import io.kadmos.http.watch.Watches;
import io.kadmos.problem.Problem;
import io.kadmos.service.api.RequestActivity;
import io.kadmos.service.api.Requester;
import io.kadmos.service.api.WriteOptions;
import io.kadmos.service.limits.Admission;
import io.kadmos.service.limits.Reserved;
import io.kadmos.service.lock.LockService;
import io.kadmos.service.lock.LockService.Result;
import io.kadmos.service.lock.LockTickets;

/**
 * Waits for a lock, {@code LOCK /kv/{key}?wait=30s}, and grants it in the order of arrival.
 *
 * <p>
 * Each gateway orders its waiters in a {@link LockQueue}, and only the first one watches the lock. When the lock is
 * free, and {@link LockTickets} shows no older waiter at another gateway, that waiter runs an ordinary acquisition.
 * A grant is never undone, even if its client has left: the client's retry through another gateway may hold the same
 * lease. Thread-safe; waits on the request thread.
 */
@Component
public final class LockWaits {

    /** How often a waiter checks its connection, and the first waiter also the lock. */
    static final long POLL_NANOS = Duration.ofSeconds(1).toNanos();

    private static final String TICKET = "Kadmos-Ticket";
    private static final Pattern TICKET_FORM = Pattern.compile("\\d{1,18}");

    private final Watches watches;
    private final SubscriberQuota quota;
    private final Admission admission;
    private final LockService locks;
    private final LockTickets tickets;
    private final Map<Key, InUse> queues = new ConcurrentHashMap<>();

    /** Tries once to acquire the lock. */
    @FunctionalInterface
    public interface Attempt {

        /** Returns the grant, or the other holder. */
        Reserved<Result> run() throws IOException;
    }

    private record InUse(LockQueue queue, int requests) {}

    LockWaits(Watches watches, @Qualifier("waitingSubscribers") SubscriberQuota quota, Admission admission,
            LockService locks, LockTickets tickets) {
        this.watches = watches;
        this.quota = quota;
        this.admission = admission;
        this.locks = locks;
        this.tickets = tickets;
    }

    /**
     * Returns the grant. If the time is up first, it sets the ticket on the response and returns the state of the lock,
     * which may be absent while it is another waiter's turn. A failure of the cluster has the ticket too.
     */
    public Reserved<Result> acquire(Exchange exchange, Key key, Bytes holder, WriteOptions options, Attempt attempt)
            throws IOException {
        long untilNanos = System.nanoTime()
                + LongPolls.timeout(exchange.query()).toNanos();
        long ticket = ticketOf(exchange.request());
        exchange.requester().note(RequestActivity::markLongPoll);
        LockQueue queue = queues.merge(key, new InUse(new LockQueue(key, tickets), 1),
                (used, _) -> new InUse(used.queue, used.requests + 1)).queue;
        try (Waiter waiter = new Waiter(exchange, key, holder, attempt, queue, ticket)) {
            Reserved<Result> result = waiter.run(options, untilNanos);
            if (!(result.get() instanceof LockService.Done)) {
                exchange.response().setHeader(TICKET, Long.toString(ticket));
            }
            return result;
        } catch (Problem problem) {
            if (problem.status() >= 500) {
                exchange.response().setHeader(TICKET, Long.toString(ticket));
            }
            throw problem;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the wait for a lock was interrupted");
        } finally {
            queues.computeIfPresent(key, (_, used) -> used.requests == 1 ? null : new InUse(queue, used.requests - 1));
        }
    }

    /** A ticket from the future would lose against every later arrival. */
    private long ticketOf(HttpServletRequest request) {
        String given = request.getHeader(TICKET);
        if (given == null || given.isEmpty()) {
            return tickets.issue();
        }
        if (!TICKET_FORM.matcher(given).matches()) {
            throw Problem.invalid(Problem.Kind.BAD_REQUEST, TICKET, given, "the " + TICKET + " header of a response");
        }
        return Math.min(Long.parseLong(given), tickets.issue());
    }

    /** One request. Only {@link #disconnect} is called from other threads. */
    private final class Waiter implements SubscriberQuota.Client, AutoCloseable {

        private final Exchange exchange;
        private final Key key;
        private final Bytes holder;
        private final Attempt attempt;
        private final ClientNetwork network;
        private final LockQueue queue;
        private final LockQueue.Place place;
        private final SubscriberBuffer changes = new SubscriberBuffer(admission, () -> {});
        private boolean isWatching;

        Waiter(Exchange exchange, Key key, Bytes holder, Attempt attempt, LockQueue queue, long ticket) {
            this.exchange = exchange;
            this.key = key;
            this.holder = holder;
            this.attempt = attempt;
            this.network = ClientNetwork.of(exchange.request().getRemoteAddr());
            this.queue = queue;
            this.place = queue.join(ticket);
        }

        Reserved<Result> run(WriteOptions options, long untilNanos) throws IOException, InterruptedException {
            if (!queue.isFirst(place)) {
                queue.publish(); // far from the replicas, the first waiter's first attempt can take many turns
            }
            Reserved<Result> grant = locks.mayBeRetry(exchange.requester(), key, options)
                    ? tryAcquire()
                    : readAndTry(exchange.requester());
            if (grant == null && !isOver(untilNanos)) {
                quota.enter(this); // only now, so that other clients' waits cannot cause the refusal of a free lock
                ServedConnection.markWaiting(exchange.request());
                do {
                    grant = awaitTurn(Math.min(untilNanos, System.nanoTime() + POLL_NANOS));
                } while (grant == null && !isOver(untilNanos));
            }
            if (grant != null) {
                return grant;
            }
            Reserved<Result> state = locks.inspect(exchange.requester(), key);
            if (state.get() instanceof LockService.Held held && held.isBy(holder) && !hasLeft()) {
                state.close(); // an earlier request of the client was granted meanwhile
                return attempt.run();
            }
            return state;
        }

        private boolean isOver(long untilNanos) {
            return System.nanoTime() - untilNanos >= 0 || changes.hasEnded() || hasLeft();
        }

        private boolean hasLeft() {
            return ServedConnection.hasLeft(exchange.request());
        }

        private @Nullable Reserved<Result> awaitTurn(long untilNanos) throws IOException, InterruptedException {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            if (!queue.isFirst(place)) {
                var _ = place.wakeups().tryAcquire(untilNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                return null;
            }
            queue.publish();
            if (!isWatching) {
                isWatching = true;
                changes.begin(watches, new WatchedKeys.One(key), WatchHandle.NOW);
            }
            changes.awaitStart(untilNanos); // while any slot lacks a quorum, only the reads find a release
            // The request log must not add up these reads, or every long wait would count as a slow request.
            Reserved<Result> grant = readAndTry(new Requester(exchange.requester().principal()));
            return grant == null && awaitRelease(untilNanos) && hasTurn() ? tryAcquire() : grant;
        }

        /** Renewals do not end this wait. */
        private boolean awaitRelease(long untilNanos) {
            while (System.nanoTime() - untilNanos < 0) {
                changes.awaitPending(untilNanos);
                List<KeyChange> latest = changes.take(1);
                if (latest.isEmpty()) {
                    return false;
                }
                changes.sent(latest.getFirst());
                if (latest.getFirst().value() == null) {
                    return true;
                }
            }
            return false;
        }

        /**
         * A read does not compete with the holder's renewals, as a failed attempt would. The holder never waits. If the
         * value is no lock, the attempt reports a policy that would never allow one.
         */
        private @Nullable Reserved<Result> readAndTry(Requester reader) throws IOException {
            try (Reserved<Result> state = locks.inspect(reader, key)) {
                boolean tries = state.get() instanceof LockService.Held held
                        ? held.isBy(holder) || !Marks.isLock(held.holder())
                        : hasTurn();
                return tries ? tryAcquire() : null;
            }
        }

        private boolean hasTurn() {
            return queue.isFirst(place) && !tickets.hasOlder(key, place.ticket());
        }

        private @Nullable Reserved<Result> tryAcquire() throws IOException {
            if (hasLeft()) {
                return null;
            }
            Reserved<Result> result = attempt.run();
            if (result.get() instanceof LockService.Done) {
                return result;
            }
            result.close();
            return null;
        }

        @Override
        public ClientNetwork network() {
            return network;
        }

        @Override
        public void disconnect() {
            changes.end();
            place.wakeups().release();
        }

        @Override
        public void close() {
            changes.end();
            quota.leave(this);
            queue.leave(place);
        }
    }
}
