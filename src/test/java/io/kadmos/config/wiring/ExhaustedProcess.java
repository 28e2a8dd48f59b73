package io.kadmos.config.wiring;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.LoggerFactory;

import io.kadmos.config.settings.ReloadTimer;
import io.kadmos.config.settings.Reloaded;
import io.kadmos.dht.runtime.Disk.Edit;
import io.kadmos.dht.storage.StorageException;
import io.kadmos.platform.DiskListener;
import io.kadmos.platform.FatalErrorHandler;
import io.kadmos.platform.RocksDisk;
import io.kadmos.platform.VertxEventLoop;

/** A process that uses up its heap or its stack on a thread of some kind, and would then go on for ever. */
final class ExhaustedProcess {

    private static final long QUEUE_BYTES = 1 << 20;
    private static final long CACHE_BYTES = 16 << 20;
    private static final int LARGE = 1 << 16;
    private static final Duration LONG = Duration.ofMinutes(10);
    /** What fills the heap, and stays reachable, so that nothing is ever freed again. */
    private static Object[] kept = new Object[1];

    private ExhaustedProcess() {}

    /** Starts the process; the arguments are the kind of thread, and a directory that it may use. */
    public static void main(String[] arguments) throws InterruptedException {
        FatalErrorHandler.install();
        LoggedErrors.watch();
        switch (arguments[0]) {
            case "platform thread" -> Thread.ofPlatform().start(ExhaustedProcess::useUpHeap);
            case "virtual thread" -> Thread.ofVirtual().start(ExhaustedProcess::useUpHeap);
            case "stack" -> Thread.ofPlatform().start(() -> useUpStack(0));
            case "event loop" -> VertxEventLoop.start(_ -> {}).execute(ExhaustedProcess::useUpHeap);
            case "disk writer" -> onDiskWriter(Path.of(arguments[1]));
            case "reload timer" -> onReloadTimer();
            case "caught and logged" -> Thread.ofPlatform().start(ExhaustedProcess::catchAndLog);
            default -> throw new IllegalArgumentException(arguments[0]);
        }
        Thread.sleep(LONG);
    }

    private static void onDiskWriter(Path directory) {
        DiskListener listener = new DiskListener() {

            @Override
            public void failed(StorageException failure) {
                FatalDisk.halt(failure);
            }

            @Override
            public void written(Duration elapsed) {
                useUpHeap();
            }
        };
        VertxEventLoop loop = VertxEventLoop.start(_ -> {});
        RocksDisk disk = RocksDisk.open(directory, new RocksDisk.Settings(false, 1, QUEUE_BYTES, CACHE_BYTES), loop,
                listener);
        loop.execute(() -> disk.write(List.of(new Edit(new byte[1], new byte[1])), () -> {}));
    }

    private static void onReloadTimer() {
        AtomicBoolean started = new AtomicBoolean();
        new ReloadTimer().watch(Reloaded.read("a file", () -> {
            if (started.getAndSet(true)) {
                useUpHeap();
            }
            return "";
        }, content -> content), _ -> {});
    }

    private static void catchAndLog() {
        try (var threads = Executors.newSingleThreadExecutor()) {
            threads.submit(() -> {
                throw new OutOfMemoryError("as a library meets it");
            }).get(1, TimeUnit.MINUTES);
        } catch (Exception e) {
            LoggerFactory.getLogger(ExhaustedProcess.class).warn("an exception at the edge of a library", e);
        }
    }

    private static void useUpHeap() {
        int size = LARGE;
        while (true) {
            try {
                Object[] more = new Object[size];
                more[0] = kept;
                kept = more;
            } catch (OutOfMemoryError e) {
                if (size == 1) {
                    throw e;
                }
                size /= 2; // what is left is too small for such a piece
            }
        }
    }

    @SuppressWarnings("InfiniteRecursion") // the stack is to end
    private static int useUpStack(int depth) {
        return useUpStack(depth + 1) + depth;
    }
}
