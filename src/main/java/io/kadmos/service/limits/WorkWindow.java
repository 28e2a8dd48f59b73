package io.kadmos.service.limits;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the expensive work in progress to what the cluster completes in a small part of the request deadline, and
 * shares that capacity between clients. Thread-safe; never blocks.
 *
 * <p><b>Problem.</b> Concurrent operations slow each other down. Without a limit, their deadlines run side by side
 * until all of them expire. No fixed limit fits both a busy machine and a cluster with distant zones.
 *
 * <p><b>Approach.</b> Each operation takes a {@link Ticket} with its {@link Cost}, and starts when the ticket is
 * admitted. The time that it then takes gives the cluster's rate (Little's law), from which the window follows. The
 * window starts small, because a new JVM is slow, and at most doubles in the time that one operation takes. The next
 * ticket is that of the client with the least work in progress, and such clients take turns.
 *
 * <p><b>Complications.</b> A delay that more work would not increase is no sign of overload, so the target time grows
 * with the {@link FixedDelays}. They are learned from operations that run <em>alone</em>, which means beside no more
 * work than the smallest window admits. An operation that waits for a lock or a quorum does no work. It is marked as
 * <em>blocked</em>, and then neither changes the window nor counts against other clients.
 */
public final class WorkWindow {

    static final long MIN_BYTES = 256 << 10;

    /** The last operation may overshoot the window, so operations can take twice the target. */
    private static final int TARGET_DIVISOR = 8;
    private static final double MAX_TARGET_SHARE = 0.85;
    /** Beside others, an operation may take twice its time alone, because it waits for their sync before its own. */
    private static final double FIXED_DELAY_FACTOR = 2.5;
    /** However long a fixed delay is, the queue adds at most this part of the deadline. */
    private static final int MAX_QUEUE_DIVISOR = 4;
    /** A client's further blocked operations count against that client. */
    private static final int FREE_BLOCKED = 1;
    /** Contention causes work too, so at most this much more than the window can be blocked. */
    private static final long BLOCKED_BYTES = 8 << 20;

    private final long deadlineNanos;
    private final int maxOperations;
    private final FixedDelays delays;
    private final LongSupplier nanoTime;
    /** The clients that have tickets. The one that was admitted last comes last. */
    private final SequencedMap<String, Client> clients = new LinkedHashMap<>();
    private long limit = MIN_BYTES;
    private long workingBytes;
    private long blockedBytes;
    private int operations;
    private int waiting;
    private int workingClients;
    private long progressNanos;
    /** The working operations that the smallest window would not have admitted, and all that there have been. */
    private int extraOperations;
    private long extraAdmissions;

    /**
     * Creates a window of the smallest size.
     *
     * @param maxInFlight the node's limit of concurrent requests, half of which is left to small requests
     */
    public WorkWindow(Duration deadline, int maxInFlight, FixedDelays delays, LongSupplier nanoTime) {
        this.deadlineNanos = deadline.toNanos();
        this.maxOperations = Math.max(2, maxInFlight / 2);
        this.delays = delays;
        this.nanoTime = nanoTime;
    }

    /** The order among the tickets of one client. Tickets of one priority start in their order of arrival. */
    public enum Priority {
        /** Also before the work of other clients, because its request holds memory. There must be few of them. */
        FINISHING,
        /** Before new requests, so that a batch that has begun ends before the next one begins. */
        FIRST,
        /** Last. */
        NORMAL
    }

    private enum State {
        WAITING, WORKING, BLOCKED, CLOSED
    }

    private static final class Client {

        private final String name;
        /** The waiting tickets, without empty sets. */
        private final Map<Priority, SequencedSet<Ticket>> queues = new EnumMap<>(Priority.class);
        private long waitingBytes;
        private long workingBytes;
        private long blockedBytes;
        private int operations;
        private int blockedOperations;

        Client(String name) {
            this.name = name;
        }

        long ownBlockedBytes() {
            return blockedOperations > FREE_BLOCKED ? blockedBytes : 0;
        }

        long load() {
            return workingBytes + ownBlockedBytes();
        }

        boolean isFinishing() {
            return queues.containsKey(Priority.FINISHING);
        }
    }

    /** The place of one operation, first in the queue and then in the window. It must be closed. */
    public final class Ticket implements AutoCloseable {

        private final Client client;
        private final Cost cost;
        private final Priority priority;
        private final CompletableFuture<Ticket> admitted = new CompletableFuture<>();
        private State state = State.WAITING;
        private long loadAtStart;
        private long startNanos;
        private long busyNanosAtStart;
        private boolean isExtra;
        /** Negative if the operation did not start alone. */
        private long extraAdmissionsAtStart;

        private Ticket(Client client, Cost cost, Priority priority) {
            this.client = client;
            this.cost = cost;
            this.priority = priority;
        }

        /** Completes when the operation may start, possibly on the event loop. Closing the ticket cancels it. */
        public CompletableFuture<Ticket> admitted() {
            return admitted;
        }

        /** Marks the operation as one that waits for a lock or a quorum. */
        public void markBlocked() {
            change(this, State.BLOCKED, false);
        }

        /** Leaves the queue or the window without an operation whose time could be measured. */
        public void cancel() {
            change(this, State.CLOSED, false);
            admitted.cancel(false);
        }

        /** Ends the operation, or the wait. May be repeated. */
        @Override
        public void close() {
            change(this, State.CLOSED, true);
            admitted.cancel(false);
        }
    }

    /** Queues an operation, and admits it at once if it fits. */
    public Ticket request(String clientName, Cost cost, Priority priority) {
        Ticket ticket;
        List<Ticket> admitted;
        synchronized (this) {
            Client client = clients.computeIfAbsent(clientName, Client::new);
            ticket = new Ticket(client, cost, priority);
            client.queues.computeIfAbsent(priority, _ -> new LinkedHashSet<>()).add(ticket);
            if (waiting == 0) {
                progressNanos = nanoTime.getAsLong();
            }
            count(ticket, 1);
            admitted = admit();
        }
        admitted.forEach(each -> each.admitted.complete(each));
        return ticket;
    }

    /** How long tickets have waited without any operation ending in time, as happens without a quorum. */
    public synchronized Duration timeWithoutProgress() {
        return Duration.ofNanos(waiting == 0 ? 0 : nanoTime.getAsLong() - progressNanos);
    }

    /** The number of tickets that wait. */
    public synchronized int waiting() {
        return waiting;
    }

    /** The client with the most waiting work, among those that have a ticket. */
    public synchronized Optional<String> busiestClient() {
        return clients.values().stream().max(Comparator.comparingLong(each -> each.waitingBytes))
                .map(client -> client.name);
    }

    synchronized long limit() {
        return limit;
    }

    private void change(Ticket ticket, State next, boolean isMeasured) {
        List<Ticket> admitted;
        synchronized (this) {
            if (ticket.state == State.CLOSED || (next == State.BLOCKED
                    && (ticket.state != State.WORKING || blockedBytes >= limit + BLOCKED_BYTES))) {
                return;
            }
            if (isMeasured && ticket.state == State.WORKING) {
                resize(ticket);
            }
            move(ticket, next);
            if (ticket.client.operations == 0 && ticket.client.waitingBytes == 0) {
                clients.remove(ticket.client.name);
            }
            admitted = admit();
        }
        admitted.forEach(each -> each.admitted.complete(each));
    }

    private void move(Ticket ticket, State next) {
        if (ticket.state == State.WAITING) {
            ticket.client.queues.computeIfPresent(ticket.priority,
                    (_, queue) -> queue.remove(ticket) && queue.isEmpty() ? null : queue);
        }
        count(ticket, -1);
        ticket.state = next;
        count(ticket, 1);
    }

    /** Adds a ticket to the sums of its state, or subtracts it. */
    private void count(Ticket ticket, int sign) {
        Client client = ticket.client;
        long bytes = sign * ticket.cost.bytes();
        switch (ticket.state) {
            case WAITING -> {
                waiting += sign;
                client.waitingBytes += bytes;
            }
            case WORKING -> {
                workingClients += Long.signum(client.workingBytes + bytes) - Long.signum(client.workingBytes);
                workingBytes += bytes;
                client.workingBytes += bytes;
                extraOperations += ticket.isExtra ? sign : 0;
            }
            case BLOCKED -> {
                blockedBytes += bytes;
                client.blockedBytes += bytes;
                client.blockedOperations += sign;
            }
            case CLOSED -> {}
        }
        if (ticket.state == State.WORKING || ticket.state == State.BLOCKED) {
            operations += sign;
            client.operations += sign;
        }
    }

    private List<Ticket> admit() {
        List<Ticket> admitted = new ArrayList<>();
        for (Ticket ticket = next(); ticket != null; ticket = next()) {
            ticket.isExtra = !fits(ticket.client, ticket.cost, MIN_BYTES);
            move(ticket, State.WORKING);
            extraAdmissions += ticket.isExtra ? 1 : 0;
            ticket.extraAdmissionsAtStart = extraOperations == 0 ? extraAdmissions : -1;
            ticket.busyNanosAtStart = delays.busyNanos();
            ticket.loadAtStart = workingBytes;
            ticket.startNanos = nanoTime.getAsLong();
            clients.putLast(ticket.client.name, ticket.client);
            admitted.add(ticket);
        }
        return admitted;
    }

    /** The next ticket, if it fits. No other ticket may pass it, or an expensive one would never start. */
    private @Nullable Ticket next() {
        Client least = null;
        if (waiting > 0 && operations < maxOperations) {
            for (Client client : clients.values()) {
                if (client.waitingBytes > 0 && client.operations < maxOperations / 2 && client.ownBlockedBytes() < limit
                        && (least == null || precedes(client, least))) {
                    least = client;
                }
            }
        }
        if (least == null) {
            return null;
        }
        Ticket ticket = least.queues.values().iterator().next().getFirst();
        return fits(least, ticket.cost, delays.isProbing() ? MIN_BYTES : limit) ? ticket : null;
    }

    /** Whether a client goes first. A single busy client must not delay a quiet one, even with finishing work. */
    private boolean precedes(Client client, Client other) {
        if (client.isFinishing() != other.isFinishing() && (workingClients > 1 || client.load() == other.load())) {
            return client.isFinishing();
        }
        return client.load() < other.load();
    }

    /**
     * Whether a window of this size has room, the client is within its equal share, or it is idle while only one other
     * client works.
     */
    private boolean fits(Client client, Cost cost, long size) {
        return workingBytes + client.ownBlockedBytes() < size || client.load() + cost.bytes() <= size / clients.size()
                || (client.load() == 0 && workingClients == 1);
    }

    /** The cluster has completed the load in the elapsed time. The window grows only as far as it is used. */
    private void resize(Ticket ticket) {
        long nowNanos = nanoTime.getAsLong();
        long elapsedNanos = Math.max(1, nowNanos - ticket.startNanos);
        long maxNanos = (long) (deadlineNanos * MAX_TARGET_SHARE);
        if (ticket.extraAdmissionsAtStart == extraAdmissions) {
            delays.recordAlone(ticket.cost, ticket.startNanos, elapsedNanos,
                    delays.busyNanos() - ticket.busyNanosAtStart);
        }
        double speed = (double) Math.min(maxNanos, targetNanos(ticket.cost)) / elapsedNanos;
        // The load has changed meanwhile. Taking the end that moves the window less keeps it from oscillating.
        limit = speed < 1
                ? Math.clamp((long) (Math.max(ticket.loadAtStart, workingBytes) * speed), MIN_BYTES, limit)
                : Math.clamp((long) (Math.min(ticket.loadAtStart, workingBytes) * Math.min(speed, 2)), limit,
                        limit + ticket.cost.bytes());
        if (elapsedNanos < maxNanos) {
            progressNanos = nowNanos;
        }
    }

    /** The time that an operation may take. Schedules a probe if a learned delay decides how long work waits. */
    private long targetNanos(Cost cost) {
        long knownNanos = deadlineNanos / TARGET_DIVISOR + delays.networkNanos(cost);
        long aloneNanos = delays.aloneNanos(cost);
        long learnedNanos = Math.min((long) (aloneNanos * FIXED_DELAY_FACTOR),
                aloneNanos + deadlineNanos / MAX_QUEUE_DIVISOR);
        if (learnedNanos > knownNanos && waiting > 0 && workingBytes >= limit) {
            delays.scheduleProbe();
        }
        return Math.max(knownNanos, learnedNanos);
    }
}
