package io.kadmos.observability;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LevelToSyslogSeverity;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.EncoderBase;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Begins each console line with its priority, such as {@code <4>} for a warning. journald removes that prefix. */
final class JournalEncoder extends EncoderBase<ILoggingEvent> {

    /** The unit sets the first variable, and systemd the second unless the output is redirected. */
    static final boolean IS_ON = "true".equals(System.getenv("LOG_PRIORITY_PREFIX"))
            && System.getenv("JOURNAL_STREAM") != null;

    private static final Pattern LINE_START = Pattern.compile("^", Pattern.MULTILINE | Pattern.UNIX_LINES);

    private final Encoder<ILoggingEvent> target;

    JournalEncoder(Encoder<ILoggingEvent> target) {
        this.target = target;
    }

    /** ISO 8859-1 leaves all other bytes unchanged. */
    @Override
    public byte[] encode(ILoggingEvent event) {
        return LINE_START.matcher(new String(target.encode(event), StandardCharsets.ISO_8859_1))
                .replaceAll("<" + LevelToSyslogSeverity.convert(event) + ">").getBytes(StandardCharsets.ISO_8859_1);
    }

    @Override
    public byte[] headerBytes() {
        return target.headerBytes();
    }

    @Override
    public byte[] footerBytes() {
        return target.footerBytes();
    }
}
