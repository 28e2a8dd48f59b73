package io.kadmos.service.store;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.OutcomeUnknown;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.problem.Outcomes;
import io.kadmos.service.api.Requester;
import io.kadmos.service.limits.Admission;
import io.kadmos.service.limits.Reserved;

/** One operation, which is reported with the duration of its last attempt. */
final class TimedOperation {

    private final Requester requester;
    private final NodeCalls calls;
    private final Admission admission;
    private long nanos;

    TimedOperation(Requester requester, NodeCalls calls, Admission admission) {
        this.requester = requester;
        this.calls = calls;
        this.admission = admission;
    }

    long nanos() {
        return nanos;
    }

    static void abandon(CompletableFuture<? extends Reserved<?>> result) {
        var _ = result.thenAccept(Reserved::close);
    }

    <T> CompletableFuture<T> start(Function<Call, CompletableFuture<T>> operation) {
        long startNanos = System.nanoTime();
        return operation.apply(calls.of(requester)).whenComplete((_, _) -> nanos = System.nanoTime() - startNanos);
    }

    <T> CompletableFuture<T> admitted(Function<Call, CompletableFuture<T>> operation) {
        return admitted(requester, operation);
    }

    <T> CompletableFuture<T> admitted(Requester withTicket, Function<Call, CompletableFuture<T>> operation) {
        admission.enter();
        long startNanos = System.nanoTime();
        return operation.apply(calls.of(withTicket)).whenComplete((_, _) -> {
            nanos = System.nanoTime() - startNanos;
            admission.leave();
        });
    }

    <T> Reserved<T> await(CompletableFuture<Reserved<T>> result) {
        return calls.await(result, () -> {
            abandon(result);
            return NodeCalls.overloaded();
        });
    }

    Reserved<Optional<Read.Value>> awaitRead(CompletableFuture<Reserved<ReadOutcome>> result) {
        Reserved<ReadOutcome> read = await(result);
        calls.ended(requester, "get", Outcomes.word(read.get()), nanos);
        return new Reserved<>(Results.read(read.get()), read::close);
    }

    WriteOutcome awaitWrite(CompletableFuture<WriteOutcome> result, Mutation mutation) {
        WriteOutcome outcome = calls.await(result,
                () -> Outcomes.unknown(mutation.op(), OutcomeUnknown.Cause.TIMEOUT, false));
        calls.ended(requester, switch (mutation.effect()) {
            case Effect.Put _ -> "put";
            case Effect.Update _ -> "update";
            case Effect.Delete _ -> "delete";
        }, Outcomes.word(outcome), nanos);
        return outcome;
    }
}
