package io.kadmos.service.store;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

import io.kadmos.access.ClientNetwork;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.service.api.PendingOperation;
import io.kadmos.service.api.Queueing;
import io.kadmos.service.api.Queueing.Rule;
import io.kadmos.service.api.Requester;
import io.kadmos.service.limits.Cost;
import io.kadmos.service.limits.GatewaySettings;
import io.kadmos.service.limits.Reserved;
import io.kadmos.service.limits.WorkWindow;
import io.kadmos.service.limits.WorkWindow.Priority;
import io.kadmos.service.limits.WorkWindow.Ticket;

/**
 * Lets the operations of clients wait for the {@link WorkWindow}, by the {@link Queueing} of their request. An
 * operation holds its ticket only while the node works on it, so a slow client holds none. The requester of an admitted
 * operation never waits again, so nested work cannot deadlock. Thread-safe.
 */
@Component
public final class WorkQueue {

    /** With the default deadline, the response then comes within the 10 s for which the clients allow silence. */
    private static final int WAIT_DEADLINES = 3;
    /** Shorter than the 30 s after which a connection without progress is closed, so that the client gets a 503. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(20);
    private static final long POLL_MILLIS = 100;
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);
    private static final String LACKED_CAPACITY = "overloaded: the request waited too long for earlier expensive"
            + " requests, such as large listings, transactions and batches; retry, and send fewer of them at a time";
    private static final String LACKED_MEMORY = "overloaded: the page waited too long for memory, which other pages and"
            + " values hold; retry, and request fewer or smaller pages at a time";
    private static final Logger LOG = LoggerFactory.getLogger("io.kadmos.http.Requests");

    private final WorkWindow window;
    private final PageMemory pages;
    private final QueueListener listener;
    private final SharedTickets shared = new SharedTickets();
    private final Duration maxWait;
    private final Duration longWait;
    private final AtomicInteger waitingWrites = new AtomicInteger();
    private final AtomicLong nextLogNanos = new AtomicLong(System.nanoTime());

    WorkQueue(WorkWindow window, PageMemory pages, QueueListener listener, GatewaySettings settings) {
        this.window = window;
        this.pages = pages;
        this.listener = listener;
        Duration wait = settings.requestDeadline().multipliedBy(WAIT_DEADLINES);
        this.maxWait = wait.compareTo(MAX_WAIT) < 0 ? wait : MAX_WAIT;
        this.longWait = settings.requestDeadline().dividedBy(2);
    }

    /** The number of large PUTs that wait. */
    public int waitingWrites() {
        return waitingWrites.get();
    }

    /**
     * Waits until an operation may start. It must run as the returned requester, and then close the result.
     *
     * @throws Problem if the wait is too long, or the client has disconnected or lost its permission
     */
    public Reserved<Requester> enter(Requester requester, Cost cost) {
        return waits(requester, cost)
                ? counted(enter(requester, cost, maxWait), cost)
                : new Reserved<>(requester, () -> {});
    }

    /**
     * Like {@link #enter}, for a page. It may have far fewer keys than its limit, so the caller counts its cost.
     *
     * @return null if the page is large, and must first {@link #awaitMemory wait for memory}
     */
    @Nullable Reserved<Requester> enterPageUnlessMemoryIsShort(Requester requester, Cost cost) {
        if (!waits(requester, cost)) {
            return new Reserved<>(requester, () -> {});
        }
        Ticket ticket = request(requester, cost);
        Reserved<Requester> admitted = await(requester, ticket.admitted(), ticket::close, maxWait);
        if (!cost.isSmall() && pages.isShort()) {
            ticket.cancel();
            return null;
        }
        return admitted;
    }

    /**
     * Waits until there is memory for a page. All waits of a page since {@code startNanos} share one limit.
     *
     * @throws Problem like {@link #enter}
     */
    PageMemory.Turn awaitMemory(Requester requester, PageMemory.Size size, long startNanos) {
        Duration limit = maxWait.minusNanos(System.nanoTime() - startNanos);
        if (limit.isNegative() && requester.queueing().rule() == Rule.IF_EXPENSIVE) {
            throw refusal(LACKED_MEMORY);
        }
        PageMemory.Turn turn = pages.request(clientOf(requester), size);
        awaitTurn(requester, turn.start(), turn::close, waited -> {
            pages.startPagesThatFit();
            return waited.compareTo(limit) >= 0 ? LACKED_MEMORY : null;
        });
        return turn;
    }

    /** Like {@link #enter}, for a page that has waited for memory, and so goes before its client's new requests. */
    Reserved<Requester> reenterPage(Requester requester, Cost cost, long startNanos) {
        if (!waits(requester, cost)) {
            return new Reserved<>(requester, () -> {});
        }
        Ticket ticket = window.request(clientOf(requester), cost, Priority.FIRST);
        return await(requester, ticket.admitted(), ticket::close, maxWait.minusNanos(System.nanoTime() - startNanos));
    }

    /** Adds to the work of a client, which shows operators who causes a queue. */
    void count(Requester requester, Cost cost) {
        listener.worked().accept(requester.principal().token().identities(), cost.bytes());
    }

    private Reserved<Requester> counted(Reserved<Requester> admitted, Cost cost) {
        count(admitted.get(), cost);
        return admitted;
    }

    /** Like {@link #enter}, for a large PUT. Clients allow it more time, so it waits longer while the queue moves. */
    Reserved<Requester> enterWrite(Requester requester, Cost cost) {
        if (!waits(requester, cost)) {
            return new Reserved<>(requester, () -> {});
        }
        waitingWrites.incrementAndGet();
        try {
            return counted(enter(requester, cost, MAX_WAIT), cost);
        } finally {
            waitingWrites.decrementAndGet();
        }
    }

    /** Like {@link #enter}, for a snapshot that the node takes once for all requests with an equal subject. */
    Reserved<Requester> enterShared(Requester requester, Cost cost, Object subject) {
        if (!waits(requester, cost)) {
            return new Reserved<>(requester, () -> {});
        }
        SharedTickets.Member member = shared.join(subject, clientOf(requester), () -> request(requester, cost));
        return await(requester, member.admitted(), member::leave, maxWait);
    }

    /**
     * Waits like {@link #enter} until a request of many operations may begin. Closing the result lets the next one
     * begin. That happens by itself after a moment, in case the client is slow to send its first operation.
     */
    public Reserved<Requester> begin(Requester requester) {
        Cost cost = Cost.ofPage(Cost.SMALL_PAGE + 1);
        if (!waits(requester, cost)) {
            return new Reserved<>(requester, () -> {});
        }
        Ticket ticket = request(requester, cost);
        Reserved<Requester> turn = await(requester, ticket.admitted(), ticket::cancel, maxWait);
        CompletableFuture.delayedExecutor(POLL_MILLIS, TimeUnit.MILLISECONDS).execute(turn::close);
        return new Reserved<>(requester, turn::close);
    }

    /**
     * Starts one operation of a request with many, now or when it is admitted. Never blocks.
     *
     * @param operation receives its requester, and an action that returns the ticket before the operation has ended
     */
    <T> PendingOperation<T> start(Requester requester, Cost cost,
            BiFunction<Requester, Runnable, PendingOperation<T>> operation) {
        Rule rule = requester.queueing().rule();
        if (rule == Rule.NEVER || rule == Rule.IF_EXPENSIVE) {
            return operation.apply(requester, () -> {});
        }
        long startNanos = System.nanoTime();
        Ticket ticket = request(requester, cost);
        boolean hasWaited = !ticket.admitted().isDone();
        // A ticket may be admitted on the event loop, which must not wait for the check of a token.
        CompletableFuture<?> turn = hasWaited
                ? ticket.admitted().thenRunAsync(() -> {}, Thread::startVirtualThread)
                : ticket.admitted();
        PendingOperation<T> pending = PendingOperation.after(turn, () -> {
            left(requester, startNanos);
            count(requester, cost);
            if (hasWaited) {
                requester.permission().run();
            }
            return operation.apply(admitted(requester, ticket), ticket::close);
        });
        var _ = pending.end().thenRun(ticket::close);
        return pending.onClose(() -> ticket.admitted().cancel(false));
    }

    private static boolean waits(Requester requester, Cost cost) {
        return switch (requester.queueing().rule()) {
            case NEVER -> false;
            case IF_EXPENSIVE -> !cost.isSmall();
            case ALWAYS, ALWAYS_FIRST, FINISHING -> true;
        };
    }

    private Reserved<Requester> enter(Requester requester, Cost cost, Duration limit) {
        Ticket ticket = request(requester, cost);
        return await(requester, ticket.admitted(), ticket::close, limit);
    }

    private Ticket request(Requester requester, Cost cost) {
        return window.request(clientOf(requester), cost, switch (requester.queueing().rule()) {
            case FINISHING -> Priority.FINISHING;
            case ALWAYS_FIRST -> Priority.FIRST;
            case NEVER, IF_EXPENSIVE, ALWAYS -> Priority.NORMAL;
        });
    }

    private static String clientOf(Requester requester) {
        List<String> identities = requester.principal().token().identities();
        return identities.isEmpty()
                ? ClientNetwork.of(requester.queueing().address()).text()
                : String.join(",", identities);
    }

    private Reserved<Requester> await(Requester requester, CompletableFuture<Ticket> admitted,
            Runnable leave, Duration limit) {
        awaitTurn(requester, admitted, leave, waited -> waited.compareTo(limit) >= 0
                || (waited.compareTo(maxWait) >= 0 && window.timeWithoutProgress().compareTo(maxWait) >= 0)
                        ? LACKED_CAPACITY
                        : null);
        return new Reserved<>(admitted(requester, admitted.join()), leave);
    }

    /** Runs regularly while a request waits. */
    @FunctionalInterface
    private interface Patience {

        /** Why the request must not wait any longer; null if it may. */
        @Nullable String refusalAfter(Duration waited);
    }

    private void awaitTurn(Requester requester, CompletableFuture<?> turn, Runnable leave, Patience patience) {
        long startNanos = System.nanoTime();
        boolean hasEntered = false;
        try {
            if (!turn.isDone()) {
                requester.queueing().connection().markWaiting();
                awaitAdmission(requester, turn, patience);
                requester.permission().run();
                var _ = requester.principal().ignoringExpiry().readable(); // throws if the token was revoked
            }
            hasEntered = true;
        } finally {
            if (!hasEntered) {
                leave.run();
            }
            left(requester, startNanos);
        }
    }

    private static void awaitAdmission(Requester requester, CompletableFuture<?> admitted, Patience patience) {
        Queueing queueing = requester.queueing();
        long startNanos = System.nanoTime();
        boolean isAdmitted = false;
        while (!isAdmitted) {
            isAdmitted = poll(admitted);
            String refusal = isAdmitted
                    ? null
                    : patience.refusalAfter(Duration.ofNanos(System.nanoTime() - startNanos));
            if (queueing.rule() != Rule.IF_EXPENSIVE) {
                requester.progress().run(); // the client is not the one that is slow
                continue;
            }
            if (queueing.connection().hasLeft()) {
                throw refusal("the client disconnected while the request waited for earlier expensive requests");
            }
            if (refusal != null) {
                throw refusal(refusal);
            }
        }
    }

    private static boolean poll(CompletableFuture<?> admitted) {
        try {
            admitted.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException _) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Outcomes.notApplied(NotApplied.Reason.CLOSED);
        } catch (ExecutionException e) {
            throw new IllegalStateException("a ticket must not fail", e);
        }
    }

    private static Problem refusal(String detail) {
        return Outcomes.notApplied(NotApplied.Reason.OVERLOADED).withDetail(detail);
    }

    private static Requester admitted(Requester requester, Ticket ticket) {
        Queueing queueing = requester.queueing();
        return requester.with(new Queueing(Rule.NEVER, queueing.address(), queueing.connection(), ticket::markBlocked));
    }

    private void left(Requester requester, long startNanos) {
        long nowNanos = System.nanoTime();
        Duration waited = Duration.ofNanos(nowNanos - startNanos);
        listener.waited().accept(waited);
        long dueNanos = nextLogNanos.get();
        if (waited.compareTo(longWait) >= 0 && nowNanos - dueNanos >= 0
                && nextLogNanos.compareAndSet(dueNanos, nowNanos + LOG_INTERVAL.toNanos())) {
            LOG.info("expensive requests are waiting: millis={} waiting={} busiestClient={}", waited.toMillis(),
                    window.waiting() + pages.waiting(),
                    window.busiestClient().filter(_ -> window.waiting() > 0).orElse(clientOf(requester)));
        }
    }
}
