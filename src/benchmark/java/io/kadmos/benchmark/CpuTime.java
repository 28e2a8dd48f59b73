package io.kadmos.benchmark;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The CPU time that processes have used since they started, by thread purpose. Linux reports CPU time in hundredths of
 * a second.
 *
 * @param total the time of the processes, including terminated threads
 * @param threads the live threads, by their path under {@code /proc}
 */
record CpuTime(long total, Map<Path, Share> threads) {

    private static final long TICK_NANOS = 10_000_000;
    /** Field index in {@code /proc/<pid>/stat}, counted after the parenthesized name. */
    private static final int USER_TICKS = 11;
    private static final int KERNEL_TICKS = 12;

    /** The purpose of a thread, identified by its name prefix. Linux truncates thread names to 15 characters. */
    enum Purpose {
        /** Client connections and the virtual threads that handle their requests. */
        HTTP("http-nio-", "ForkJoinPool-1", "VirtualThread"),
        /** The event loop: protocol and datagrams. */
        LOOP("vert.x-eventloo"),
        /** The write-ahead log and the storage tables. */
        DISK("disk-", "rocksdb:"),
        /** Garbage collection. */
        COLLECTOR("GC ", "G1 ", "VM Thread"),
        /** The fast JIT compiler. */
        C1("C1 "),
        /** The optimizing JIT compiler. */
        C2("C2 "),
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

    /** The CPU time of one thread or process. */
    record Share(Purpose purpose, long nanos) {}

    /** The CPU time that these processes have used so far. */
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

    /** The CPU time used since an earlier sample. */
    CpuTime since(CpuTime earlier) {
        Map<Path, Share> used = new HashMap<>(threads);
        earlier.threads.forEach((task, before) -> used.computeIfPresent(task,
                (_, now) -> new Share(now.purpose, now.nanos - before.nanos)));
        return new CpuTime(total - earlier.total, used);
    }

    long nanos(Purpose purpose) {
        return threads.values().stream().filter(share -> share.purpose == purpose).mapToLong(Share::nanos).sum();
    }

    long nanosWithoutJit() {
        return total - nanos(Purpose.C1) - nanos(Purpose.C2);
    }

    /**
     * The share of the busiest node in the time without the JIT. For nodes in one process it is an estimate: the share
     * of the busiest event loop among the event loops, of which each node has one.
     */
    double shareOfBusiest() {
        boolean isOneProcess = threads.keySet().stream().map(Path::getParent).distinct().count() == 1;
        LongSummaryStatistics nodes = threads.entrySet().stream()
                .filter(each -> isOneProcess
                        ? each.getValue().purpose == Purpose.LOOP
                        : each.getValue().purpose != Purpose.C1 && each.getValue().purpose != Purpose.C2)
                .collect(Collectors.groupingBy(each -> isOneProcess ? each.getKey() : each.getKey().getParent(),
                        Collectors.summingLong(each -> each.getValue().nanos)))
                .values().stream().mapToLong(Long::longValue).summaryStatistics();
        return (double) nodes.getMax() / nodes.getSum();
    }

    /** The total and its parts, in units of this many nanoseconds. */
    String describe(double unitNanos) {
        return "%.0f (%s)".formatted(total / unitNanos, Arrays.stream(Purpose.values())
                .map(each -> "%s %.0f".formatted(each.name().toLowerCase(Locale.ROOT), nanos(each) / unitNanos))
                .collect(Collectors.joining(", ")));
    }

    private static Optional<Share> read(Path task) {
        try {
            String stat = Files.readString(task.resolve("stat"));
            String name = stat.substring(stat.indexOf('(') + 1, stat.lastIndexOf(')'));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
            long ticks = Long.parseLong(fields[USER_TICKS]) + Long.parseLong(fields[KERNEL_TICKS]);
            return Optional.of(new Share(Purpose.of(name), ticks * TICK_NANOS));
        } catch (IOException _) { // already terminated
            return Optional.empty();
        }
    }
}
