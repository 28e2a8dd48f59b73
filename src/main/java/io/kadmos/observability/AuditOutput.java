package io.kadmos.observability;

import ch.qos.logback.classic.Level;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/** Chooses where audit lines go. */
public final class AuditOutput {

    private AuditOutput() {}

    /**
     * The logger {@code kadmos.audit} if a logging configuration gives it an appender. Otherwise standard output, whose
     * failures are thrown as {@link UncheckedIOException}; Logback and {@link System#out} would hide them.
     */
    public static Consumer<String> open() {
        if (LoggerFactory.getLogger("kadmos.audit") instanceof ch.qos.logback.classic.Logger logger
                && logger.iteratorForAppenders().hasNext()) {
            logger.setLevel(Level.INFO);
            logger.setAdditive(false);
            return logger::info;
        }
        OutputStream out = new FileOutputStream(FileDescriptor.out);
        return line -> write(out, JournalEncoder.IS_ON ? "<6>" + line : line);
    }

    /** The lock keeps the node's other log lines out of a long line. */
    @SuppressWarnings("checkstyle:ConsoleOutput")
    private static void write(OutputStream out, String line) {
        synchronized (System.out) {
            try {
                out.write((line + System.lineSeparator()).getBytes(StandardCharsets.US_ASCII));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
