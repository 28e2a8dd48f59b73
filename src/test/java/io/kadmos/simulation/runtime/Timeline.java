package io.kadmos.simulation.runtime;

import java.util.ArrayList;
import java.util.List;

import io.kadmos.simulation.checkers.Attempt;

/** A bounded log of the events that help to diagnose a failure. The oldest lines are dropped first. */
public final class Timeline {

    private static final int MAX_LINES = 2_000;
    private static final double NANOS_PER_SECOND = 1e9;

    private final Scheduler scheduler;
    private final List<Line> lines = new ArrayList<>();

    private record Line(long atNanos, String text) {}

    Timeline(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    static String time(long nanos) {
        return nanos == Attempt.NEVER ? "never" : "%.6f s".formatted(nanos / NANOS_PER_SECOND);
    }

    public void add(String text) {
        if (lines.size() < MAX_LINES) {
            lines.add(new Line(scheduler.nowNanos(), text));
        }
    }

    /** All injected faults and the attempts on one key, in time order. */
    public String with(List<Attempt> attempts) {
        List<Line> all = new ArrayList<>(lines);
        attempts.forEach(attempt -> all.add(new Line(attempt.calledAt(), describe(attempt))));
        all.sort((a, b) -> Long.compare(a.atNanos(), b.atNanos()));
        StringBuilder text = new StringBuilder();
        all.forEach(line -> text.append("  ").append(time(line.atNanos())).append("  ").append(line.text())
                .append('\n'));
        return text.toString();
    }

    private static String describe(Attempt attempt) {
        return "#" + attempt.number() + " " + attempt.action() + " until " + time(attempt.endedAt()) + " -> "
                + attempt.outcome();
    }
}
