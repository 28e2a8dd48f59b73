package io.kadmos.client.internal;

import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gets the token of each request from a supplier, which is code of the application and may block. Thread-safe. */
final class Tokens {

    private static final int URGENT_WAIT_MILLIS = 100;

    private final Supplier<Optional<String>> supplier;
    private volatile Optional<String> latest = Optional.empty();
    private @Nullable FutureTask<Optional<String>> refresh;

    Tokens(Supplier<Optional<String>> supplier) {
        this.supplier = supplier;
    }

    /** Calls the supplier on this thread. */
    Optional<String> current() {
        Optional<String> token = supplier.get();
        latest = token;
        return token;
    }

    /** Calls the supplier on another thread, and returns the previous token if the supplier is slow. */
    Optional<String> currentOrPrevious(Executor threads) {
        try {
            return startRefresh(threads).get(URGENT_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            return latest;
        } catch (InterruptedException e) {
            throw ClientFailure.interrupted();
        } catch (ExecutionException e) {
            throw new ClientFailure(ClientFailure.describe(e.getCause() == null ? e : e.getCause()), e);
        }
    }

    private synchronized FutureTask<Optional<String>> startRefresh(Executor threads) {
        if (refresh == null || refresh.isDone()) {
            FutureTask<Optional<String>> task = new FutureTask<>(this::current);
            threads.execute(task);
            refresh = task;
        }
        return refresh;
    }
}
