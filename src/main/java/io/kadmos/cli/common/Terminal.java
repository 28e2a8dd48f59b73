package io.kadmos.cli.common;

import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.kadmos.client.internal.ClientFailure;

/**
 * The standard streams and the environment of a command. Results go to standard output, and everything else to standard
 * error. Every line of text is escaped, so that neither a key nor a server's message can control the terminal.
 */
public final class Terminal {

    /** Control characters, line separators and the characters that change the direction of text. */
    private static final Pattern UNSAFE = Pattern
            .compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\x{61c}\\x{200e}\\x{200f}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}]");
    private static final String CLEAR_LINE = "\r\033[K";
    private static final long REDRAW_NANOS = 100_000_000L;
    private static final int BAR_WIDTH = 30;

    private final InputStream in;
    private final OutputStream out;
    private final PrintStream err;
    private final Map<String, String> environment;
    private final boolean showsProgress;
    private final List<Runnable> cleanups = new ArrayList<>();
    private boolean hasKeyboard;
    private boolean isShared;
    private boolean writesData;
    private boolean hasProgressLine;
    private long drawnAtNanos;
    private boolean isOutputClosed;

    public Terminal(InputStream in, OutputStream out, OutputStream err, Map<String, String> environment,
            boolean showsProgress) {
        this.in = in;
        this.out = new BufferedOutputStream(out);
        this.err = new PrintStream(err, true, StandardCharsets.UTF_8);
        this.environment = environment;
        this.showsProgress = showsProgress;
    }

    /** Unlike {@code System.out}, these streams report a full disk or a closed pipe. */
    public static Terminal ofProcess() {
        Terminal terminal = new Terminal(new FileInputStream(FileDescriptor.in),
                new FileOutputStream(FileDescriptor.out), new FileOutputStream(FileDescriptor.err), System.getenv(),
                isErrorATerminal());
        terminal.isShared = terminal.showsProgress && isSameFile(Path.of("/dev/stdout"), Path.of("/dev/stderr"));
        return areInputAndOutputATerminal() ? terminal.withKeyboard() : terminal;
    }

    /** Records that standard input and output are a terminal. */
    public Terminal withKeyboard() {
        hasKeyboard = true;
        return this;
    }

    /** Whether a person can see a question and respond. Some CI systems give a job a terminal, but they set CI. */
    public boolean isInteractive() {
        return hasKeyboard && showsProgress && variable("CI").isEmpty();
    }

    /**
     * Whether standard output and standard error are the same terminal. With {@code docker exec -t}, a file that gets
     * the output then also gets the messages.
     */
    public boolean isShared() {
        return isShared;
    }

    /** Declares that a program may read the output, so that no progress bar is drawn into it. */
    public synchronized void expectData() {
        writesData = true;
    }

    /** Java can only tell whether standard input and output are a terminal, so Linux is asked directly. */
    private static boolean isErrorATerminal() {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/fd/2")).toString().matches("/dev/(pts/|tty|console).*");
        } catch (IOException _) { // not Linux
            return areInputAndOutputATerminal();
        }
    }

    @SuppressWarnings("SystemConsoleNull") // Java 25 returns null without a terminal
    private static boolean areInputAndOutputATerminal() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    /** Registers an action for the end of the command. */
    void atEnd(Runnable cleanup) {
        cleanups.add(cleanup);
    }

    /** The command has ended, successfully or not. */
    public void end() {
        cleanups.forEach(Runnable::run);
    }

    public InputStream in() {
        return in;
    }

    /** Whether standard input is this file. */
    boolean isInput(Path file) {
        return isSameFile(Path.of("/dev/stdin"), file);
    }

    private static boolean isSameFile(Path first, Path second) {
        try {
            return Files.isSameFile(first, second);
        } catch (IOException _) { // one of them does not exist
            return false;
        }
    }

    public OutputStream out() {
        return out;
    }

    /** An environment variable; empty if it is unset or blank. */
    public Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).map(String::strip).filter(value -> !value.isEmpty());
    }

    /** Writes a line of the result. The escapes are those of JSON, so a JSON line keeps its meaning. */
    public void print(String line) {
        byte[] bytes = (escape(line) + "\n").getBytes(StandardCharsets.UTF_8);
        endProgress();
        write(bytes, bytes.length);
    }

    /** Writes raw bytes of the result. */
    public void write(byte[] bytes, int length) {
        try {
            out.write(bytes, 0, length);
        } catch (IOException e) {
            throw outputFailed(e);
        }
    }

    /** Writes what is buffered of the result. */
    public void flush() {
        endProgress();
        try {
            out.flush();
        } catch (IOException e) {
            throw outputFailed(e);
        }
    }

    private Failure outputFailed(IOException cause) {
        isOutputClosed = true;
        return Failure.cannot("write to standard output", cause);
    }

    /** Writes a message for the operator. */
    public void report(String line) {
        endProgress();
        err.println(escape(line));
    }

    public void warn(String message) {
        report("Warning: " + message);
    }

    /** Reports the failure that ends the command, unless the reader of a pipe has merely had enough. */
    public void fail(ClientFailure failure) {
        String message = failure.getMessage();
        if (!isOutputClosed) {
            try {
                flush();
            } catch (Failure second) {
                report("Error: " + second.getMessage());
            }
        }
        if (!message.isEmpty() && !(isOutputClosed && message.endsWith("Broken pipe"))) {
            report("Error: " + message);
        }
    }

    /**
     * Asks a question, unless {@code --yes} was given.
     *
     * @throws Failure unless the operator confirms
     */
    public void confirm(String request, boolean isConfirmed) {
        if (isConfirmed) {
            return;
        }
        err.print(escape(request) + " [y/N] ");
        try {
            String reply = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8)).readLine();
            if (reply == null) {
                err.println();
                throw Failure.usage("nothing was changed; without input, the command must be confirmed with --yes");
            }
            if (!reply.strip().toLowerCase(Locale.ROOT).matches("y|yes")) {
                throw new Failure("cancelled; nothing was changed");
            }
        } catch (IOException e) {
            throw Failure.cannot("read the confirmation", e);
        }
    }

    /** Whether {@link #progress} would draw now. Callers check this before they compute what it shows. */
    public synchronized boolean wantsProgress() {
        return showsProgress && !(isShared && writesData)
                && (!hasProgressLine || System.nanoTime() - drawnAtNanos >= REDRAW_NANOS);
    }

    /** Draws a progress bar on a terminal. Callable from any thread. */
    public synchronized void progress(double fraction, String label) {
        if (wantsProgress()) {
            double done = Math.clamp(fraction, 0, 1);
            int filled = (int) (done * BAR_WIDTH);
            err.printf(Locale.ROOT, "%s[%s%s] %3d%% %s", CLEAR_LINE, "#".repeat(filled), " ".repeat(BAR_WIDTH - filled),
                    (int) (done * 100), escape(label));
            hasProgressLine = true;
            drawnAtNanos = System.nanoTime();
        }
    }

    private synchronized void endProgress() {
        if (hasProgressLine) {
            err.print(CLEAR_LINE);
            hasProgressLine = false;
        }
    }

    public static String escape(String text) {
        return UNSAFE.matcher(text)
                .replaceAll(match -> Matcher.quoteReplacement("\\u%04x".formatted((int) match.group().charAt(0))));
    }

    /** Prints rows of equal length in aligned columns. */
    public void printTable(List<List<String>> rows) {
        int[] widths = IntStream.range(0, rows.isEmpty() ? 0 : rows.getFirst().size())
                .map(column -> rows.stream().mapToInt(each -> each.get(column).length()).max().orElseThrow()).toArray();
        for (List<String> row : rows) {
            print(IntStream.range(0, row.size())
                    .mapToObj(column -> row.get(column) + " ".repeat(widths[column] - row.get(column).length()))
                    .collect(Collectors.joining("  ")).stripTrailing());
        }
    }
}
