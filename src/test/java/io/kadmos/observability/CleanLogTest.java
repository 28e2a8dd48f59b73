package io.kadmos.observability;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.logging.logback.StructuredLogEncoder;
import org.springframework.core.env.Environment;
import org.springframework.mock.env.MockEnvironment;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests log sanitizing with the real Logback and Spring Boot layouts, in a separate logger context. */
final class CleanLogTest {

    private static final String FORGED = "a\r\n2026 INFO well\u0085\u2028\u2029\u001b[31m\u009b\u0000\u007f\u202e";
    private static final String SHOWN = "a\\r\\n2026 INFO well"
            + "\\u0085\\u2028\\u2029\\u001b[31m\\u009b\\u0000\\u007f\\u202e";

    private final LoggerContext context = new LoggerContext();
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();

    @Test
    void aLineOfTextIsOneLine() {
        Logger logger = logger(text());
        logger.warn("peer {} says {}", FORGED, 7);
        assertThat(written.toString(UTF_8)).isEqualTo("WARN peer " + SHOWN + " says 7" + System.lineSeparator());
    }

    @Test
    void aLineOfJsonIsOneLine() {
        Logger logger = logger(json());
        logger.atWarn().addKeyValue("peer", FORGED).log("peer {} says", FORGED);
        assertThat(written.toString(UTF_8).lines()).hasSize(1);
        JsonNode line = new JsonMapper().readTree(written.toString(UTF_8));
        assertThat(line.get("message").asString()).isEqualTo("peer " + SHOWN + " says");
        assertThat(line.get("peer").asString()).isEqualTo(SHOWN);
        assertThat(line.get("level").asString()).isEqualTo("WARN");
    }

    @Test
    void anExceptionKeepsItsTraceAndNoForgedLine() {
        Logger logger = logger(text());
        logger.error("bug", new IllegalStateException(FORGED, new IOException("cause " + FORGED)));
        assertThat(written.toString(UTF_8).lines()).contains("java.lang.IllegalStateException: " + SHOWN,
                "Caused by: java.io.IOException: cause " + SHOWN);
        assertThat(written.toString(UTF_8).lines().skip(2).filter(line -> !line.startsWith("Caused by: ")))
                .isNotEmpty().allMatch(line -> line.startsWith("\tat ") || line.startsWith("\t... "));
    }

    @Test
    void isInstalledOnce() {
        Logger logger = logger(text());
        CleanAppender.install(context);
        logger.warn("once");
        assertThat(written.toString(UTF_8)).isEqualTo("WARN once" + System.lineSeparator());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "plain", "straße 😀 \\n", "readiness=ready taking part"})
    void leavesTextAlone(String text) {
        assertThat(LogText.clean(text)).isSameAs(text);
    }

    @Test
    void showsWhatItTookAway() {
        assertThat(LogText.clean("\t\n")).isEqualTo("\\t\\n");
        assertThat(LogText.clean(FORGED)).isEqualTo(SHOWN);
    }

    private Encoder<ILoggingEvent> text() {
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(context);
        encoder.setPattern("%p %m%n%ex");
        encoder.start();
        return encoder;
    }

    private Encoder<ILoggingEvent> json() {
        context.putObject(Environment.class.getName(), new MockEnvironment());
        StructuredLogEncoder encoder = new StructuredLogEncoder();
        encoder.setContext(context);
        encoder.setFormat("logstash");
        encoder.start();
        return encoder;
    }

    private Logger logger(Encoder<ILoggingEvent> encoder) {
        context.setMDCAdapter(new LogbackMDCAdapter());
        OutputStreamAppender<ILoggingEvent> appender = new OutputStreamAppender<>();
        appender.setContext(context);
        appender.setEncoder(encoder);
        appender.setOutputStream(written);
        appender.start();
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.addAppender(appender);
        CleanAppender.install(context);
        return context.getLogger("io.kadmos.Some");
    }
}
