package io.kadmos.config.settings;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Files that a setting names and that an operator may replace while the node runs. Invalid files abort startup. Later,
 * the last valid content stays in use and the error is logged once. A change is applied only after two consecutive
 * reads return the same content, so that a half-written file is not used. Not thread-safe.
 *
 * @param <C> the content of the files, comparable by {@code equals}
 * @param <T> the parsed content; its {@code toString} is logged
 */
public final class Reloaded<C, T> {

    private static final Logger LOG = LoggerFactory.getLogger(Reloaded.class);

    private final String setting;
    private final Supplier<C> files;
    private final Function<C, T> parser;
    private final T first;
    private Seen<C> latest;
    private Seen<C> handled;
    private volatile @Nullable String error;

    /** The result of one read. */
    private sealed interface Seen<C> {

        record Contents<C>(C contents) implements Seen<C> {}

        record Problem<C>(String message) implements Seen<C> {}
    }

    private Reloaded(String setting, Supplier<C> files, Function<C, T> parser, C contents) {
        this.setting = setting;
        this.files = files;
        this.parser = parser;
        this.first = parser.apply(contents);
        this.handled = new Seen.Contents<>(contents);
        this.latest = handled;
    }

    /**
     * Reads the files for the first time.
     *
     * @param setting the setting's name and value, for messages
     * @param files reads the files; it and {@code parser} throw an {@link IllegalArgumentException} with the reason if
     *        the files are invalid
     * @throws SettingException if the files are invalid
     */
    public static <C, T> Reloaded<C, T> read(String setting, Supplier<C> files, Function<C, T> parser) {
        try {
            return new Reloaded<>(setting, files, parser, files.get());
        } catch (IllegalArgumentException e) {
            throw new SettingException(setting + " is not valid: " + e.getMessage());
        }
    }

    /** The parsed content at startup. */
    public T first() {
        return first;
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
            error = null;
            LOG.info("{} has changed and is in force: {}", setting, parsed);
        } catch (IllegalArgumentException e) {
            refuse(String.valueOf(e.getMessage()));
        }
    }

    /** Why the present content of the files is not in force. Callable from any thread. */
    public Optional<String> error() {
        return Optional.ofNullable(error);
    }

    private void refuse(String problem) {
        error = problem;
        LOG.warn("{} has changed and is not valid; the node keeps the previous content: {}", setting, problem);
    }
}
