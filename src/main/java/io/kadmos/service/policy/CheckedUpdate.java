package io.kadmos.service.policy;

import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Refused;
import io.kadmos.problem.Problem;
import io.kadmos.service.store.ClientWrite;

/** An update whose result a policy may change or refuse. The check runs on the event loop, so it must be pure. */
record CheckedUpdate(Mutation.Function update, Check check) implements Mutation.Function {

    /** A policy's rule for the result of an update. */
    @FunctionalInterface
    interface Check {

        /**
         * Returns the result to store.
         *
         * @throws Problem to refuse the update
         */
        Mutation.Next.Value apply(@Nullable Body present, Mutation.Next.Value next);
    }

    record Violation(Problem problem) implements Refused.Reason {}

    static ClientWrite.Apply of(Mutation.Function update, Check check) {
        return new ClientWrite.Apply(new CheckedUpdate(update, check));
    }

    @Override
    public Mutation.Next apply(@Nullable Body present) {
        Mutation.Next next = update.apply(present);
        try {
            return next instanceof Mutation.Next.Value value ? check.apply(present, value) : next;
        } catch (Problem problem) {
            return new Mutation.Next.None(new Violation(problem));
        }
    }

    @Override
    public boolean isSmall() {
        return update.isSmall();
    }
}
