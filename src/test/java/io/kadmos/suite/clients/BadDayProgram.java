package io.kadmos.suite.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;

/**
 * The programs of the manual that {@link BadDayIT} runs. The counter and the election also print what the test needs to
 * check them. They take fewer steps, and pause before each, so that they are always at work and need little CPU time.
 */
enum BadDayProgram {

    MIRROR("Config", false), COUNTER("Counter", true), ELECTION("Report", true), REGISTRATION("Register",
            false), WORKER("Worker", true);

    /** Begins a line with a counter's new value, or with the fences of a guarded write and of the one before it. */
    static final String RESULT = "result ";
    /** The key in which each guarded write of the election also stores its fence. */
    static final String FENCE = "report/fence";

    private static final int VISITS = 10;
    private static final Duration VISIT_PAUSE = Duration.ofSeconds(1);
    private static final int PAGES = 5;
    private static final Duration PAGE_PAUSE = Duration.ofMillis(250);

    private final String example;
    private final boolean isRepeated;

    BadDayProgram(String example, boolean isRepeated) {
        this.example = example;
        this.isRepeated = isRepeated;
    }

    /** Whether the program ends by itself, or the manual prescribes a supervisor for it. */
    boolean isRepeated() {
        return isRepeated;
    }

    String source(ClientLanguage language) throws IOException {
        String source = ClientExamples.source(language, example);
        return switch (this) {
            case COUNTER ->
                instrument(language, source.replace("30", "" + VISITS), VISIT_PAUSE, "db\\.update\\(.*\\)", "$0");
            case ELECTION -> instrument(language, source.replace("60", "" + PAGES).replace("61", "" + (PAGES + 1)),
                    PAGE_PAUSE, "(db\\.transact\\(.*?(?:List\\.of\\(|\\[))(.*\\))",
                    exchangingFences(language).replace("FENCE", '"' + FENCE + '"'))
                    .replace("import Client,", "import Client, Get,");
            case MIRROR, REGISTRATION, WORKER -> source;
        };
    }

    /** Inserts two operations between the groups of a transaction's call. */
    private static String exchangingFences(ClientLanguage language) {
        return switch (language) {
            case JAVA -> "lock.fence() + \" \" + $1Operation.get(FENCE), Operation.put(FENCE, \"\" + lock.fence()), $2"
                    + ".get(0).entry().orElseThrow().text()";
            case PYTHON -> "str(lock.fence) + ' ' + $1Get(FENCE), Put(FENCE, str(lock.fence)), $2[0].text";
            case JAVASCRIPT -> "lock.fence + ' ' + (await $1{get: FENCE}, {put: FENCE, value: '' + lock.fence}, $2)"
                    + "[0].text";
        };
    }

    /** Replaces a call with code that pauses and prints an expression, which refers to the groups of the call. */
    private static String instrument(ClientLanguage language, String source, Duration pause, String call,
            String expression) {
        assertThat(source).containsPattern(call);
        String line = '"' + RESULT + "\" + " + expression;
        long millis = pause.toMillis();
        return source.replaceFirst("(?:await )?" + call, switch (language) {
            case JAVA -> "Thread.sleep(%s); System.out.println(%s)".formatted(millis, line);
            case PYTHON -> "import time; time.sleep(%s / 1000); print(%s, flush=True)".formatted(millis, line);
            case JAVASCRIPT -> "await new Promise(go => setTimeout(go, %s)); console.log(%s)".formatted(millis, line);
        });
    }
}
