package io.kadmos.config.settings;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.text.Counts;

/**
 * Files that a setting names and that an operator may replace while the node runs. Invalid files abort startup. Later,
 * the last valid content stays in use and the error is logged once. A change is applied only after two consecutive
 * reads return the same content, so that a half-written file is not used.
 * One thread at a time polls; any thread may read the state.
 *
 * @param <C> the content of the files, comparable by {@code equals}
 * @param <T> the parsed content; its {@code toString} is logged
 */
public final class ReloadableFile<C, T> {

    private static final Logger LOG = LoggerFactory.getLogger(ReloadableFile.class);
    private static final int MAX_WARNINGS = 32;

    private final String setting;
    private final Supplier<C> files;
    private final Function<C, T> parser;
    private final Function<T, List<String>> checker;
    private final T first;
    private volatile T current;
    private Seen<C> latest;
    private Seen<C> handled;
    private volatile @Nullable String error;
    /** Set while a poll hangs. */
    private volatile @Nullable String delay;
    private volatile List<String> warnings = List.of();

    /** The result of one read. */
    private sealed interface Seen<C> {

        record Contents<C>(C contents) implements Seen<C> {}

        record Problem<C>(String message) implements Seen<C> {}
    }

    private ReloadableFile(String setting, Supplier<C> files, Function<C, T> parser,
            Function<T, List<String>> checker) {
        C contents = files.get();
        this.checker = checker;
        this.setting = setting;
        this.files = files;
        this.parser = parser;
        this.first = parser.apply(contents);
        this.current = first;
        this.handled = new Seen.Contents<>(contents);
        this.latest = handled;
        check(first);
    }

    /**
     * Reads the files for the first time.
     *
     * @param setting the setting's name and value, for messages
     * @param files reads the files; it and {@code parser} throw an {@link IllegalArgumentException} with the reason if
     *        the files are invalid
     * @throws SettingException if the files are invalid
     */
    public static <C, T> ReloadableFile<C, T> read(String setting, Supplier<C> files, Function<C, T> parser) {
        return read(setting, files, parser, _ -> List.of());
    }

    /** The same, with a function that returns the warnings about valid content. */
    public static <C, T> ReloadableFile<C, T> read(String setting, Supplier<C> files, Function<C, T> parser,
            Function<T, List<String>> checker) {
        try {
            return new ReloadableFile<>(setting, files, parser, checker);
        } catch (IllegalArgumentException e) {
            throw new SettingException(setting + " is not valid: " + e.getMessage());
        }
    }

    /** The parsed content at startup. */
    public T first() {
        return first;
    }

    /** The parsed content that is in force. */
    public T current() {
        return current;
    }

    /** Reads the files again. If they have changed and are valid, passes the parsed content to the consumer. */
    void poll(Consumer<T> changed) {
        Seen<C> now = readFiles();
        if (now.equals(latest) && !now.equals(handled)) {
            handled = now;
            switch (now) {
                case Seen.Contents<C>(var contents) -> apply(contents, changed);
                case Seen.Problem<C>(var message) -> refuse(message);
            }
        }
        latest = now;
    }

    private Seen<C> readFiles() {
        try {
            return new Seen.Contents<>(files.get());
        } catch (IllegalArgumentException e) {
            return new Seen.Problem<>(String.valueOf(e.getMessage()));
        }
    }

    private void apply(C contents, Consumer<T> changed) {
        try {
            T parsed = parser.apply(contents);
            changed.accept(parsed);
            current = parsed;
            error = null;
            check(parsed);
            LOG.info("{} has changed and is in force: {}", setting, parsed);
        } catch (IllegalArgumentException e) {
            refuse(String.valueOf(e.getMessage()));
        }
    }

    private void check(T parsed) {
        List<String> all = checker.apply(parsed);
        warnings = all.size() <= MAX_WARNINGS
                ? all
                : Stream.concat(all.stream().limit(MAX_WARNINGS),
                        Stream.of(Counts.of(all.size() - MAX_WARNINGS, "more warning"))).toList();
        warnings.forEach(each -> LOG.warn("{}: {}", setting, each));
    }

    /** The setting's name and value. */
    public String setting() {
        return setting;
    }

    /** Why the present content of the files is not in force, or may not be. */
    public Optional<String> error() {
        return Optional.ofNullable(delay).or(() -> Optional.ofNullable(error));
    }

    /** The warnings about the content that is in force. */
    public List<String> warnings() {
        return warnings;
    }

    /** Reports a poll that hangs, until {@link #reportFinished}. */
    void reportUnfinished(Duration time) {
        delay = "a reload has not finished within " + time.toSeconds() + " seconds; make sure that it can be read"
                + " without blocking, and restart the node if this continues";
        LOG.warn("{}: the node keeps the previous content, because {}", setting, delay);
    }

    void reportFinished() {
        if (delay != null) {
            delay = null;
            LOG.info("{}: the delayed reload has finished", setting);
        }
    }

    /** Reports a poll that has thrown, until the next valid change. */
    void reportFailure(Throwable thrown) {
        error = "the reload has failed with " + thrown.getClass().getSimpleName() + "; see the node's log";
        LOG.error("cannot reload {}", setting, thrown);
    }

    private void refuse(String problem) {
        error = problem;
        LOG.warn("{} has changed and is not valid; the node keeps the previous content: {}", setting, problem);
    }
}
