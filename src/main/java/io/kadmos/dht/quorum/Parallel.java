package io.kadmos.dht.quorum;

import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;

/** Runs an asynchronous task for each item of a list, a limited number at a time. Event loop only. */
public final class Parallel<T> {

    private final Iterator<T> items;
    private final int limit;
    private final BiConsumer<T, Runnable> task;
    private final Runnable done;
    private int running;
    private boolean isStarting;

    private Parallel(List<T> items, int limit, BiConsumer<T, Runnable> task, Runnable done) {
        this.items = items.iterator();
        this.limit = limit;
        this.task = task;
        this.done = done;
    }

    /**
     * Runs a task for each item, at most {@code limit} at a time. Each task must run its callback once, at once or
     * later. {@code done} runs when all have done so.
     */
    public static <T> void forEach(List<T> items, int limit, BiConsumer<T, Runnable> task, Runnable done) {
        new Parallel<>(items, limit, task, done).startMore();
    }

    private void startMore() {
        if (isStarting) {
            return;
        }
        isStarting = true;
        while (running < limit && items.hasNext()) {
            running++;
            task.accept(items.next(), () -> {
                running--;
                startMore();
            });
        }
        isStarting = false;
        if (running == 0) {
            done.run();
        }
    }
}
