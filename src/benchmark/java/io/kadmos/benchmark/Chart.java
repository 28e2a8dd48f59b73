package io.kadmos.benchmark;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** A line chart of throughput against time, as SVG. Lines differ in color and in their dashes. */
final class Chart {

    private static final int LEFT = 60;
    private static final int RIGHT = 700;
    private static final int TOP = 50;
    private static final int BOTTOM = 330;
    private static final int RATE_STEP = 1_000;
    private static final int SECONDS_STEP = 20;
    private static final int LEGEND_WIDTH = 215;
    private static final List<String> STYLES = List.of("stroke=\"#555\" stroke-dasharray=\"7 4\"",
            "stroke=\"#0072b2\"", "stroke=\"#d55e00\" stroke-dasharray=\"2 3\"", "stroke=\"#009e73\"");

    private final Map<String, List<Point>> lines;
    private final int maxSeconds;
    private final int maxRate;
    private final StringBuilder out = new StringBuilder();

    /** The requests per second at a time since the start. */
    record Point(double seconds, double rate) {}

    Chart(Map<String, List<Point>> lines, int maxSeconds) {
        this.lines = lines;
        this.maxSeconds = maxSeconds;
        double highest = lines.values().stream().flatMap(List::stream).mapToDouble(Point::rate).max().orElse(0);
        this.maxRate = ((int) highest / RATE_STEP + 1) * RATE_STEP;
    }

    String svg() {
        out.setLength(0);
        add("<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 720 380\" font-family=\"sans-serif\""
                + " font-size=\"13\">");
        add("<rect width=\"720\" height=\"380\" fill=\"white\"/>");
        drawAxes();
        int index = 0;
        for (Map.Entry<String, List<Point>> line : lines.entrySet()) {
            drawLine(line.getKey(), line.getValue(), index++);
        }
        add("</svg>");
        return out.toString();
    }

    private void drawAxes() {
        for (int rate = 0; rate <= maxRate; rate += RATE_STEP) {
            add("<path d=\"M%d %.0fH%d\" stroke=\"#ddd\"/>", LEFT, y(rate), RIGHT);
            add("<text x=\"%d\" y=\"%.0f\" dx=\"-6\" dy=\"4\" text-anchor=\"end\">%,d</text>", LEFT, y(rate), rate);
        }
        for (int seconds = 0; seconds <= maxSeconds; seconds += SECONDS_STEP) {
            add("<text x=\"%.0f\" y=\"%d\" dy=\"18\" text-anchor=\"middle\">%d</text>", x(seconds), BOTTOM, seconds);
        }
        add("<text x=\"%d\" y=\"%d\" dy=\"40\" text-anchor=\"middle\">seconds since the processes started</text>",
                (LEFT + RIGHT) / 2, BOTTOM);
        add("<text x=\"8\" y=\"24\">PUTs/s</text>");
    }

    private void drawLine(String name, List<Point> points, int index) {
        String style = STYLES.get(index % STYLES.size());
        add("<polyline fill=\"none\" stroke-width=\"2\" %s points=\"%s\"/>", style, points.stream()
                .map(point -> Math.round(x(point.seconds())) + "," + Math.round(y(point.rate())))
                .collect(Collectors.joining(" ")));
        int left = LEFT + index * LEGEND_WIDTH;
        add("<path d=\"M%d 20m20 0h24\" stroke-width=\"2\" %s/>", left, style);
        add("<text x=\"%d\" y=\"24\" dx=\"50\">%s</text>", left, name);
    }

    private double x(double seconds) {
        return LEFT + (RIGHT - LEFT) * seconds / maxSeconds;
    }

    private double y(double rate) {
        return BOTTOM - (BOTTOM - TOP) * rate / maxRate;
    }

    @SuppressWarnings("AnnotateFormatMethod")
    private void add(String format, Object... arguments) {
        out.append(String.format(Locale.ROOT, format, arguments)).append('\n');
    }
}
