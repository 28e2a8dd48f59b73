package io.kadmos.benchmark;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The processor time of processes since they began, by what their threads are for. Linux tells it, in hundredths of a
 * second.
 *
 * @param total of the processes, with the threads that have ended
 * @param threads those that live, by the place where Linux tells of them
 */
record CpuTime(long total, Map<Path, Share> threads) {

    private static final long TICK_NANOS = 10_000_000;
    /** In {@code /proc/<pid>/stat}, behind the name in parentheses. */
    private static final int USER_TICKS = 11;
    private static final int KERNEL_TICKS = 12;

    /** What a thread is for, by the beginning of its name, of which Linux keeps 15 characters. */
    enum Purpose {
        /** Connections of clients, and the virtual threads of their requests. */
        HTTP("http-nio-", "ForkJoinPool-1", "VirtualThread"),
        /** The protocol, and datagrams. */
        LOOP("vert.x-eventloo"),
        /** The log and the tables of the disk. */
        DISK("disk-", "rocksdb:"),
        /** Garbage collection. */
        COLLECTOR("GC ", "G1 "),
        /** The compilers of Java. */
        COMPILER("C1 ", "C2 "),
        /** Everything else. */
        OTHER("");

        private final List<String> beginnings;

        Purpose(String... beginnings) {
            this.beginnings = List.of(beginnings);
        }

        static Purpose of(String thread) {
            return Arrays.stream(values()).filter(each -> each.beginnings.stream().anyMatch(thread::startsWith))
                    .findFirst().orElse(OTHER);
        }
    }

    /** The time of one thread or process. */
    record Share(Purpose purpose, long nanos) {}

    /** The time of these processes until now. */
    static CpuTime of(List<Long> pids) {
        Map<Path, Share> threads = new HashMap<>();
        long total = 0;
        for (long pid : pids) {
            Path process = Path.of("/proc", Long.toString(pid));
            try (Stream<Path> tasks = Files.list(process.resolve("task"))) {
                tasks.forEach(task -> read(task).ifPresent(share -> threads.put(task, share)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            total += read(process).orElseThrow().nanos();
        }
        return new CpuTime(total, threads);
    }

    /** What was used since an earlier moment. */
    CpuTime since(CpuTime earlier) {
        Map<Path, Share> used = new HashMap<>(threads);
        earlier.threads.forEach((task, before) -> used.computeIfPresent(task,
                (_, now) -> new Share(now.purpose, now.nanos - before.nanos)));
        return new CpuTime(total - earlier.total, used);
    }

    long nanos(Purpose purpose) {
        return threads.values().stream().filter(share -> share.purpose == purpose).mapToLong(Share::nanos).sum();
    }

    private static Optional<Share> read(Path task) {
        try {
            String stat = Files.readString(task.resolve("stat"));
            String name = stat.substring(stat.indexOf('(') + 1, stat.lastIndexOf(')'));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
            long ticks = Long.parseLong(fields[USER_TICKS]) + Long.parseLong(fields[KERNEL_TICKS]);
            return Optional.of(new Share(Purpose.of(name), ticks * TICK_NANOS));
        } catch (IOException _) { // it has ended
            return Optional.empty();
        }
    }
}
