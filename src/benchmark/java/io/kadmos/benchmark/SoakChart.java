package io.kadmos.benchmark;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Several series over one time axis, each in its own panel from zero to its maximum, as SVG. Thread-safe. */
final class SoakChart {

    private static final int LEFT = 50;
    private static final int WIDTH = 650;
    private static final int PANEL = 95;
    private static final int PLOT = 60;

    private final Map<String, NavigableMap<Long, Long>> series = new LinkedHashMap<>();
    private final Map<String, Long> marks = new LinkedHashMap<>();
    private long lastSecond = 1;

    synchronized void add(String name, long second, long value) {
        series.computeIfAbsent(name, _ -> new TreeMap<>()).put(second, value);
        lastSecond = second;
    }

    /** Marks an event in all panels. */
    synchronized void mark(String name, long second) {
        marks.put(name, second);
    }

    synchronized String svg() {
        int bottom = PANEL * series.size();
        StringBuilder out = new StringBuilder("""
                <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 720 %s" font-family="sans-serif" font-size="13">
                <rect width="100%%" height="100%%" fill="white"/>
                <text x="%s" y="%s" dy="18" text-anchor="end">%s s</text>
                """.formatted(bottom + PLOT / 2, LEFT + WIDTH, bottom, lastSecond));
        int baseline = 0;
        for (Map.Entry<String, NavigableMap<Long, Long>> each : series.entrySet()) {
            baseline += PANEL;
            out.append(panel(each.getKey(), each.getValue(), baseline));
        }
        marks.forEach((name, second) -> out.append("""
                <path d="M%1$s 35V%2$s" stroke="#d55e00" stroke-dasharray="2 3"/>
                <text x="%1$s" y="%2$s" dy="18" text-anchor="middle">%3$s</text>
                """.formatted(x(second), bottom, name)));
        return out.append("</svg>\n").toString();
    }

    private String panel(String name, Map<Long, Long> values, int baseline) {
        long highest = Math.max(1, Collections.max(values.values()));
        String points = values.entrySet().stream()
                .map(point -> x(point.getKey()) + "," + (baseline - PLOT * point.getValue() / highest))
                .collect(Collectors.joining(" "));
        return """
                <text x="%1$s" y="%2$s" dy="-8">%3$s</text>
                <path d="M%1$s %2$sh%4$sM%1$s %5$sh%4$s" stroke="#ddd"/>
                <text x="%1$s" y="%2$s" dx="-6" dy="4" text-anchor="end">%6$s</text>
                <text x="%1$s" y="%5$s" dx="-6" dy="4" text-anchor="end">0</text>
                <polyline fill="none" stroke-width="2" stroke="#0072b2" points="%7$s"/>
                """.formatted(LEFT, baseline - PLOT, name, WIDTH, baseline, highest, points);
    }

    private long x(long second) {
        return LEFT + WIDTH * second / lastSecond;
    }
}
