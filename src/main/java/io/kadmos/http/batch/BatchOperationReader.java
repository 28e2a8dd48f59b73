package io.kadmos.http.batch;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

import io.kadmos.access.ClientNetwork;
import io.kadmos.access.RateLimit;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Written;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.KeyValueService;
import io.kadmos.service.api.PendingOperation;
import io.kadmos.service.api.Queueing;
import io.kadmos.service.api.Requester;
import io.kadmos.service.limits.Admission;
import io.kadmos.service.limits.Cost;
import io.kadmos.service.limits.GatewaySettings;
import io.kadmos.service.limits.MemoryBudget;
import io.kadmos.service.value.LineReader;

/**
 * Reads batch lines, checks each like a separate request, and schedules its operation. Each line yields a
 * {@link Reply}, which {@link BatchResponse} writes in order. Reading never waits for the client to consume results, so
 * a client may send everything first. Not thread-safe.
 *
 * <p>An operation starts when three things hold: the batch has started, the previous operation on its key has finished,
 * and the {@link BatchWindow} has room. Usually {@link #readAllAndStart} starts the batch after its last line, so that
 * a batch beyond a limit changes nothing. After {@link #startAtOnce}, each line runs as soon as it has been read.
 */
public final class BatchOperationReader {

    /** The memory that a pending line needs in addition to its value: its key, futures or problem. */
    private static final int LINE_OVERHEAD_BYTES = 1024;
    /** A batch of up to this size never starts before its end, so it is refused as a whole at a limit. */
    private static final int ALWAYS_HELD_BYTES = 1 << 20;
    private static final String REST_UNDONE = "this line and all later lines were not applied";
    private static final CompletableFuture<?> NOW = CompletableFuture.completedFuture(true);

    private final LineReader lines;
    private final MemoryBudget budget;
    private final BatchLimits limits;
    private final Parts parts;
    private final Requester requester;
    private final Sender sender;
    private final BatchWindow window;
    /** The completion of the latest operation on each key. Finished entries are removed periodically. */
    private final Map<Key, CompletableFuture<?>> latest = new HashMap<>();
    /** No operation starts before this completes. */
    private final CompletableFuture<Boolean> start = new CompletableFuture<>();
    private int count;
    private boolean isOver;

    /**
     * The client of a batch.
     *
     * @param hasTakenTurn whether the batch has waited to begin. Otherwise its first lines start at once, and the
     *     others get no priority, or a series of such batches would keep the other work of their client waiting
     * @param begun runs when the first operations have been scheduled, and may run again
     */
    record Sender(Requester requester, ClientNetwork network, boolean hasTakenTurn, Runnable begun) {}

    /** What all batches of a node share. */
    @Component
    public record Parts(BatchOperationParser parser, BatchResultFormat format, Admission admission,
            KeyValueService service, RateLimit rate, GatewaySettings settings) {

        Parts below(String proxyPrefix) {
            return new Parts(parser, new BatchResultFormat(format, proxyPrefix), admission, service, rate, settings);
        }
    }

    BatchOperationReader(LineReader lines, MemoryBudget budget, BatchLimits limits, Parts parts, Sender sender) {
        this.lines = lines;
        this.budget = budget;
        this.limits = limits;
        this.parts = parts;
        this.sender = sender;
        this.requester = sender.requester();
        this.window = new BatchWindow(start, parts.settings().requestDeadline(), System::nanoTime);
    }

    /** Lets each operation start as soon as its line has been read. */
    void startAtOnce() {
        start.complete(true);
    }

    /**
     * Reads all lines, and only then starts their operations. A large batch starts earlier if the node is short of
     * memory, because slow uploads would otherwise use up the budget.
     *
     * @param progress runs after each line
     * @throws Problem if the batch exceeds a limit before any operation has started
     */
    List<Reply> readAllAndStart(Runnable progress) throws IOException {
        List<Reply> replies = new ArrayList<>();
        boolean isRead = false;
        try {
            lines.begin();
            int finished = 0;
            for (Reply reply = next(); reply != null; reply = next()) {
                progress.run();
                replies.add(reply);
                if (!exceedsLimit() && lines.bytes() > ALWAYS_HELD_BYTES && !parts.admission().spare().tryReserve(0)) {
                    startAtOnce();
                }
                finished = start.isDone() ? finishWrites(replies, finished, progress) : 0;
            }
            checkRest();
            isRead = true;
            startAtOnce();
            return replies;
        } finally {
            if (!isRead) {
                start.cancel(false);
                replies.forEach(Reply::abandon);
            }
            sender.begun().run();
        }
    }

    /** Frees the values of the oldest writes, and keeps their results. Returns the index of the first other reply. */
    private static int finishWrites(List<Reply> replies, int from, Runnable progress) throws IOException {
        int index = from;
        while (index < replies.size() && !replies.get(index).isRead()
                && (replies.get(index).outcome().isDone() || index < replies.size() - BatchWindow.WIDE)) {
            replies.set(index, replies.get(index).finish());
            progress.run();
            index++;
        }
        return index;
    }

    /** Counts the lines for which there was no memory, and refuses a batch at a limit unless it has started. */
    private void checkRest() {
        try {
            while (!exceedsLimit() && lines.next(_ -> true) != null) {
                count++;
            }
        } catch (Problem problem) {
            if (!start.isDone()) { // otherwise the last result already says that these lines were not applied
                throw problem;
            }
        }
        if (exceedsLimit() && !start.isDone()) {
            throw limits.exceeded("no operation was applied");
        }
    }

    /** Whether the lines so far are too many or too long. */
    boolean exceedsLimit() {
        return count > limits.operations() || lines.bytes() > limits.bytes();
    }

    /** Blocks for the next line and returns its pending result; null at the end of the batch. */
    @Nullable Reply next() {
        if (isOver) {
            return null;
        }
        Reply reply = read();
        if (start.isDone()) {
            sender.begun().run();
        }
        if (reply != null) {
            window.add(reply.taken());
            count++;
            if (count % BatchWindow.NARROW == 0) {
                latest.values().removeIf(CompletableFuture::isDone);
                yieldCarrier();
            }
        }
        return reply;
    }

    @SuppressWarnings("ThreadPriorityCheck") // virtual threads are not preempted, and small requests share the carriers
    private static void yieldCarrier() {
        Thread.yield();
    }

    private @Nullable Reply read() {
        BatchOperation order;
        try {
            order = lines.next(parts.parser()::parse);
            if (order == null) {
                return null;
            }
            budget.reserve(order.valueBytes());
        } catch (Problem problem) {
            return hold(0, () -> counted(() -> refusal("PUT", problem))); // the line may have been a write
        }
        return hold(order.valueBytes(), () -> counted(() -> begin(order)));
    }

    /**
     * Reserves a line's overhead, and releases it with the already reserved {@code lineBytes} when the operation has
     * finished and its result is sent. If the budget is exhausted, the batch ends here.
     */
    private Reply hold(int lineBytes, Supplier<Reply> begun) {
        int overhead = budget.tryReserve(LINE_OVERHEAD_BYTES) ? LINE_OVERHEAD_BYTES : 0;
        CompletableFuture<?> over = NOW;
        try {
            if (overhead == 0) {
                isOver = true;
                return refusal("PUT", new Problem(Kind.NOT_APPLIED, "this node's memory budget for client data is"
                        + " exhausted; " + REST_UNDONE).with("retryable", true));
            }
            Reply reply = begun.get();
            over = reply.over();
            return reply;
        } finally {
            var _ = over.thenRun(() -> budget.release(overhead + lineBytes));
        }
    }

    /** Counts a line against the limits of the batch and the client, then handles it. */
    private Reply counted(Supplier<Reply> handler) {
        try {
            if (count == limits.operations() || lines.bytes() > limits.bytes()) {
                isOver = true;
                throw limits.exceeded(REST_UNDONE);
            }
            if (count > 0) { // the first line was counted as the request
                parts.rate().count(sender.network());
            }
            return handler.get();
        } catch (Problem problem) {
            return refusal("PUT", problem);
        }
    }

    private Reply begin(BatchOperation order) {
        CompletableFuture<?> previous = latest.getOrDefault(order.key(), NOW);
        // The previous operation ends on the event loop, which must not wait for the check of a token.
        CompletableFuture<?> turn = CompletableFuture.allOf(window.nextTurn(order instanceof BatchOperation.Write),
                previous.isDone() ? NOW : previous.thenRunAsync(() -> {}, Thread::startVirtualThread));
        try {
            Reply reply = switch (order) {
                case BatchOperation.Get get -> read(get, turn);
                case BatchOperation.Write write -> write(write, turn);
            };
            latest.put(order.key(), reply.outcome());
            return reply;
        } catch (Problem problem) {
            return refusal(order.method(), problem);
        }
    }

    private Reply read(BatchOperation.Get order, CompletableFuture<?> turn) {
        CompletableFuture<?> next = window.previousTaken();
        PendingOperation<Optional<Read.Value>> reading = parts.service().beginRead(ofLine(), order.key(), turn, next);
        long line = lines.number();
        BatchResultFormat format = parts.format();
        return Reply.toRead(reading,
                out -> format.write(line, order, () -> format.members(await(order, reading)), out));
    }

    private Reply write(BatchOperation.Write order, CompletableFuture<?> turn) {
        PendingOperation<Written> writing = parts.service().beginWrite(ofLine().inBulk(), order.key(), order.value(),
                order.options(), turn);
        long line = lines.number();
        BatchResultFormat format = parts.format();
        return Reply.toWrite(writing,
                out -> format.write(line, order, () -> format.members(order.isDelete(), await(order, writing)), out));
    }

    private Requester ofLine() {
        if (sender.hasTakenTurn()) {
            return requester.with(Queueing.Rule.ALWAYS_FIRST);
        }
        return requester.with(count < Cost.SMALL_KEYS ? Queueing.Rule.NEVER : Queueing.Rule.ALWAYS);
    }

    private <T> T await(BatchOperation order, PendingOperation<T> operation) {
        try {
            return operation.await();
        } catch (Problem problem) {
            requester.note(activity -> activity.failed(order.key(), problem));
            throw problem;
        }
    }

    private Reply refusal(String method, Problem problem) {
        requester.note(activity -> activity.failed(null, problem));
        return Reply.refusal(parts.format().refusal(lines.number(), method, problem));
    }
}
