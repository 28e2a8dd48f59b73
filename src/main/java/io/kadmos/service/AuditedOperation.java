package io.kadmos.service;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

import io.kadmos.access.Action;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Written;
import io.kadmos.problem.Problem;
import io.kadmos.service.api.KeyAudit;
import io.kadmos.service.api.PendingOperation;
import io.kadmos.service.api.Requester;

/** Checks the permission for one operation on a key, runs it, and reports the result to the audit log. */
record AuditedOperation(Requester requester, Action action, Key key) {

    @FunctionalInterface
    interface Step<T, E extends Exception> {
        T run() throws E;
    }

    Written write(Step<Written, IOException> write) throws IOException {
        Written written = authorized(write);
        changed(written);
        return written;
    }

    PendingOperation<Written> beginWrite(Step<PendingOperation<Written>, RuntimeException> write) {
        return reporting(authorized(write), this::changed);
    }

    PendingOperation<Optional<Read.Value>> beginRead(
            Step<PendingOperation<Optional<Read.Value>>, RuntimeException> read) {
        return reporting(authorized(read), found -> report(new KeyAudit.Found(found.map(Read.Value::version))));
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
        report(new KeyAudit.Changed(written));
    }

    private void report(KeyAudit.Result result) {
        requester.audit().ended(requester.principal(), action == Action.READ ? "GET" : action.name(), key, result);
    }
}
