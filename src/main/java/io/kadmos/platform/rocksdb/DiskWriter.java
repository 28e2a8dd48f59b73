package io.kadmos.platform.rocksdb;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.runtime.Callbacks;
import io.kadmos.dht.runtime.Disk.Edit;
import io.kadmos.dht.runtime.Disk.Reading;
import io.kadmos.dht.runtime.EventLoop;
import io.kadmos.dht.storage.StorageException;
import io.kadmos.platform.process.FatalErrorHandler;

/**
 * The thread that writes to the disk, using group commit. It writes all waiting batches with one fsync and reports them
 * to the loop in one task, so under load neither cost is paid per batch. While the volume is full, the thread waits.
 * After any other write failure it calls {@link DiskListener#failed} and exits, so that no later batch is reported
 * durable.
 */
final class DiskWriter {

    private static final Logger LOG = LoggerFactory.getLogger(DiskWriter.class);
    /** Maximum number of batches per group, which limits the length of the task that reports to the loop. */
    private static final int MAX_JOBS = 512;
    /** A group is closed at this size, which limits the memory of its off-heap copy. */
    private static final int MAX_GROUP_BYTES = 4 << 20;
    /** After a group of this size, more batches are likely to follow soon. */
    private static final int BUSY_JOBS = 3;
    /** A group that keeps growing stays open for this many pauses, each at most twice as long as a commit. */
    private static final int MAX_PAUSES = 3;
    private static final long MAX_PAUSE_NANOS = Duration.ofMillis(1).toNanos();
    /** The volume is measured after this many bytes, so that a burst cannot pass a limit unnoticed. */
    private static final int MEASURED_BYTES = 256 << 10;
    /** RocksDB checks for free space every few seconds. */
    private static final Duration RETRY_AFTER = Duration.ofMillis(500);

    private final ValueFiles files;
    private final FreeSpaceMonitor freeSpace;
    private final EventLoop loop;
    private final DiskListener listener;
    private final BlockingQueue<Job> queue = new LinkedBlockingQueue<>();
    private final Thread thread;
    private volatile boolean outOfSpace;
    private long lastCommitNanos;
    private long unmeasuredBytes;

    private DiskWriter(ValueFiles files, FreeSpaceMonitor freeSpace, EventLoop loop, DiskListener listener) {
        this.files = files;
        this.freeSpace = freeSpace;
        this.loop = loop;
        this.listener = listener;
        this.thread = Thread.ofPlatform().name("disk-writer").unstarted(this::work);
    }

    /** Starts the thread. */
    static DiskWriter start(ValueFiles files, FreeSpaceMonitor freeSpace, EventLoop loop, DiskListener listener) {
        DiskWriter writer = new DiskWriter(files, freeSpace, loop, listener);
        writer.thread.start();
        return writer;
    }

    /** Queues a batch; {@code durable} runs on the loop. */
    void write(List<Edit> batch, Runnable durable) {
        queue.add(new Job.Write(batch, durable));
    }

    /** Queues a task that runs on this thread, after the batches before it. */
    void inOrder(Runnable task) {
        queue.add(new Job.Task(task));
    }

    /** Writes the current values of keys again, and waits for that. Skips values that are absent or unreadable. */
    void rewrite(List<byte[]> keys) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        queue.add(new Job.Rewrite(keys, done));
        done.await();
    }

    /** Finishes the queue, then ends the thread. Returns whether it ended within the timeout. */
    boolean close(Duration timeout) {
        queue.add(new Job.Stop());
        try {
            return thread.join(timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void work() {
        try {
            List<Job> jobs = new ArrayList<>(MAX_JOBS);
            while (doAll(jobs)) {
                boolean isBusy = jobs.size() >= BUSY_JOBS;
                jobs.clear();
                jobs.add(queue.take());
                if (isBusy) {
                    awaitMoreJobs();
                }
                queue.drainTo(jobs, MAX_JOBS - 1);
            }
        } catch (RocksDBException e) {
            listener.failed(new StorageException("a write failed: " + RocksStore.describe(e)));
        } catch (IOException e) {
            listener.failed(new StorageException("a write failed: " + e));
        } catch (Exception | Error e) { // top-level handler: without this thread, no write becomes durable
            FatalErrorHandler.check(e); // an exhausted heap says nothing about the disk
            LOG.error("unexpected exception in the disk writer thread", e);
            listener.failed(new StorageException("the disk writer thread failed: " + e));
        }
    }

    /** An fsync costs as much CPU time as dozens of small batches, so under load a short wait raises throughput. */
    private void awaitMoreJobs() {
        int seen = -1;
        for (int pauses = 0; pauses < MAX_PAUSES && queue.size() > seen && queue.size() < MAX_JOBS; pauses++) {
            seen = queue.size();
            LockSupport.parkNanos(Math.min(2 * lastCommitNanos, MAX_PAUSE_NANOS));
        }
    }

    /** Runs jobs in order, grouping consecutive batches. Returns whether more jobs may follow. */
    private boolean doAll(List<Job> jobs) throws RocksDBException, IOException {
        Group group = new Group();
        for (Job job : jobs) {
            if (!(job instanceof Job.Write) || group.bytes >= MAX_GROUP_BYTES) {
                group = commit(group);
            }
            switch (job) {
                case Job.Write write -> group.add(write);
                case Job.Task(var task) -> task.run();
                case Job.Rewrite(var keys, var done) -> {
                    commitAgain(keys);
                    done.countDown();
                }
                case Job.Stop() -> {
                    return false;
                }
            }
        }
        commit(group);
        return true;
    }

    /** No other write can come between reading a value and writing it, because only this thread writes. */
    private void commitAgain(List<byte[]> keys) throws RocksDBException, IOException {
        Group group = new Group();
        for (byte[] key : keys) {
            if (files.read(key) instanceof Reading.Found(var value)) {
                group.add(new Job.Write(List.of(new Edit(key, value, value.length)), () -> {}));
                group.isRewrite = true;
            }
            if (group.bytes >= MAX_GROUP_BYTES) {
                group = commit(group);
            }
        }
        commit(group);
    }

    /**
     * Makes a group durable and reports it to the loop. Returns the next, empty group. An empty batch is only a barrier
     * that waits for earlier batches, so it needs no fsync.
     */
    private Group commit(Group group) throws RocksDBException, IOException {
        if (!group.writes.isEmpty()) {
            boolean hasFreedSpace = false;
            if (!group.batches.isEmpty()) {
                while (!freeSpace.hasInodesForFlush()) {
                    awaitSpace("no free inodes");
                }
                long beganNanos = System.nanoTime();
                ValueFiles.Change change = files.plan(group.batches,
                        !group.isRewrite && freeSpace.hasInodesForValues());
                whenSpaceIsFree(change::writeFiles);
                whenSpaceIsFree(change::commit);
                lastCommitNanos = System.nanoTime() - beganNanos;
                listener.written(Duration.ofNanos(lastCommitNanos));
                hasFreedSpace = change.deleteReplacedFiles();
            }
            unmeasuredBytes += group.bytes;
            if (unmeasuredBytes >= MEASURED_BYTES || hasFreedSpace) {
                freeSpace.measureAfter(unmeasuredBytes);
                unmeasuredBytes = 0;
            }
            loop.execute(() -> runCallbacks(group.writes));
        }
        return new Group();
    }

    /**
     * Repeats a step while the volume is full, which is temporary and loses nothing. Whatever a failed attempt left in
     * the log is either dropped or identical to the retry.
     */
    private void whenSpaceIsFree(Step step) throws RocksDBException, IOException {
        while (true) {
            try {
                step.run();
                break;
            } catch (RocksDBException e) {
                if (!RocksStore.isOutOfSpace(e)) {
                    throw e;
                }
                awaitSpace(RocksStore.describe(e));
            } catch (IOException e) {
                if (!files.isOutOfSpace(e)) {
                    throw e;
                }
                awaitSpace(e.toString());
            }
        }
        if (outOfSpace) {
            LOG.warn("the volume has free space again; writes have resumed");
            outOfSpace = false;
        }
    }

    private void awaitSpace(String cause) {
        if (!outOfSpace) {
            LOG.error("the volume has no space left: writes are paused until space is freed, reads continue ({})",
                    cause);
        }
        outOfSpace = true;
        LockSupport.parkNanos(RETRY_AFTER.toNanos());
    }

    /** Whether writes wait for space on the volume; callable from any thread. */
    boolean isOutOfSpace() {
        return outOfSpace;
    }

    private static void runCallbacks(List<Job.Write> group) {
        Iterator<Job.Write> writes = group.iterator();
        Callbacks.runAll(() -> writes.hasNext() ? writes.next().durable() : null);
    }

    @FunctionalInterface
    private interface Step {
        void run() throws RocksDBException, IOException;
    }

    /** A job of the thread. */
    private sealed interface Job {

        record Write(List<Edit> batch, Runnable durable) implements Job {}

        record Task(Runnable task) implements Job {}

        record Rewrite(List<byte[]> keys, CountDownLatch done) implements Job {}

        record Stop() implements Job {}
    }

    /** Batches that share one fsync. */
    private static final class Group {

        private final List<Job.Write> writes = new ArrayList<>();
        /** The batches that are not empty. */
        private final List<List<Edit>> batches = new ArrayList<>();
        private long bytes;
        /** The collector must not turn compressed values into files, which could take more space than it frees. */
        private boolean isRewrite;

        void add(Job.Write write) {
            writes.add(write);
            if (!write.batch().isEmpty()) {
                batches.add(write.batch());
            }
            for (Edit edit : write.batch()) {
                bytes += edit.value() == null ? 0 : edit.value().length;
            }
        }
    }
}
