package io.kadmos.service;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.kadmos.access.Action;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Written;
import io.kadmos.problem.Problem;
import io.kadmos.service.api.KeyAudit;
import io.kadmos.service.api.PendingOperation;
import io.kadmos.service.api.Requester;

/** Checks the permission for one operation on a key, runs it, and reports the result to the audit log. */
public record AuditedOperation(Requester requester, Action action, Key key, String name) {

    public AuditedOperation(Requester requester, Action action, Key key) {
        this(requester, action, key, action == Action.READ ? "GET" : action.name());
    }

    /** The operation itself. */
    @FunctionalInterface
    public interface Step<T, E extends Exception> {
        T run() throws E;
    }

    /** Runs a write that blocks. */
    public Written write(Step<Written, IOException> write) throws IOException {
        Written written = authorized(write);
        changed(written);
        return written;
    }

    /** Checks the permission now, so that a refusal needs no turn, and again when the operation starts. */
    PendingOperation<Written> beginWrite(CompletableFuture<?> turn, Supplier<PendingOperation<Written>> write) {
        return reporting(begin(turn, write), this::changed);
    }

    PendingOperation<Optional<Read.Value>> beginRead(CompletableFuture<?> turn,
            Supplier<PendingOperation<Optional<Read.Value>>> read) {
        return reporting(begin(turn, read), found -> report(new KeyAudit.Found(found.map(Read.Value::version))));
    }

    /** A read whose value has already arrived. */
    void read(Read.Value value) {
        report(authorized(() -> new KeyAudit.Found(Optional.of(value.version()))));
    }

    private <T> PendingOperation<T> begin(CompletableFuture<?> turn, Supplier<PendingOperation<T>> start) {
        return authorized(
                () -> turn.state() == Future.State.SUCCESS ? start.get() : PendingOperation.after(turn, () -> {
                    requester.principal().require(action, key);
                    return start.get();
                }));
    }

    private <T> PendingOperation<T> reporting(PendingOperation<T> operation, Consumer<T> succeeded) {
        return requester.audit().equals(KeyAudit.NONE)
                ? operation
                : operation.reporting(succeeded, problem -> report(new KeyAudit.Failed(problem)));
    }

    private <T, E extends Exception> T authorized(Step<T, E> step) throws E {
        try {
            requester.principal().require(action, key);
            return step.run();
        } catch (Problem problem) {
            report(new KeyAudit.Failed(problem));
            throw problem;
        }
    }

    private void changed(Written written) {
        report(written.hasChanged()
                ? new KeyAudit.Changed(written.applied())
                : new KeyAudit.Unchanged(written.applied().version()));
    }

    private void report(KeyAudit.Result result) {
        requester.audit().ended(requester.principal(), name, key, result);
    }
}
