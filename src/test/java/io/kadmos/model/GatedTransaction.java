package io.kadmos.model;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.Refused;
import io.kadmos.dht.register.transaction.Review;
import io.kadmos.dht.register.transaction.Transaction.Step;
import io.kadmos.dht.register.transaction.TransactionOutcome;

/**
 * Turns a transaction into calls of the {@link StoreGate}: one that locks its keys, and one for each commit. Another
 * request can therefore run while the transaction holds its locks.
 */
final class GatedTransaction {

    private final Function<CompletableFuture<?>, Object> await;
    private final Consumer<StoreGate.Call> gate;
    private final Review review;
    private final Exchange owner = StoreGate.OWNER.get();
    private final CompletableFuture<TransactionOutcome> result = new CompletableFuture<>();
    /** What the node does next: it asks for a review, or reports the outcome. */
    private volatile CompletableFuture<Object> next = new CompletableFuture<>();
    private CompletableFuture<TransactionOutcome> outcome;

    private record Asked(Review.Draft draft, Consumer<Review.Verdict> done) {}

    GatedTransaction(Function<CompletableFuture<?>, Object> await, Consumer<StoreGate.Call> gate, Review review) {
        this.await = await;
        this.gate = gate;
        this.review = review;
    }

    CompletableFuture<TransactionOutcome> start(Function<Review, CompletableFuture<TransactionOutcome>> real) {
        call(List.of(), false, () -> outcome = real.apply((draft, done) -> next.complete(new Asked(draft, done))),
                null);
        return result;
    }

    private void call(List<String> written, boolean isDelete, Runnable step, Asked holding) {
        AtomicBoolean hasRun = new AtomicBoolean();
        StoreGate.Call call = new StoreGate.Call(owner, written, isDelete, () -> {
            hasRun.set(true);
            return advance(step);
        }, new CompletableFuture<>());
        var _ = call.result().whenComplete((event, failure) -> {
            if (!hasRun.get() && holding != null) { // a fault has taken the place of the commit
                advance(() -> holding.done.accept(new Review.Rejected(new Refused.Reason() {})));
            }
            switch (event) {
                case null -> result.completeExceptionally(failure);
                case NotApplied(var reason) -> result.complete(new TransactionOutcome.Aborted(reason));
                case Asked asked -> review.check(asked.draft, verdict -> commit(asked, verdict));
                default -> result.complete((TransactionOutcome) event);
            }
        });
        gate.accept(call);
    }

    private Object advance(Runnable step) {
        next = new CompletableFuture<>();
        step.run();
        return await.apply(CompletableFuture.anyOf(next, outcome));
    }

    private void commit(Asked asked, Review.Verdict verdict) {
        List<Step> writes = verdict instanceof Review.Approved(var steps)
                ? steps.stream().filter(step -> step instanceof Step.Put || step instanceof Step.Delete).toList()
                : List.of();
        call(writes.stream().map(step -> step.key().text()).toList(),
                writes.stream().allMatch(Step.Delete.class::isInstance), () -> asked.done.accept(verdict), asked);
    }
}
