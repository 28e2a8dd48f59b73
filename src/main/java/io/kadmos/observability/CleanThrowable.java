package io.kadmos.observability;

import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.StackTraceElementProxy;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A logged exception with sanitized messages. Its stack trace still spans several lines. */
record CleanThrowable(IThrowableProxy original) implements IThrowableProxy {

    static @Nullable CleanThrowable of(@Nullable IThrowableProxy original) {
        return original == null ? null : new CleanThrowable(original);
    }

    @Override
    public @Nullable String getMessage() {
        return clean(original.getMessage());
    }

    @Override
    public @Nullable String getOverridingMessage() {
        return clean(original.getOverridingMessage());
    }

    @Override
    public String getClassName() {
        return original.getClassName();
    }

    @Override
    public StackTraceElementProxy[] getStackTraceElementProxyArray() {
        return original.getStackTraceElementProxyArray();
    }

    @Override
    public int getCommonFrames() {
        return original.getCommonFrames();
    }

    @Override
    public @Nullable IThrowableProxy getCause() {
        return of(original.getCause());
    }

    @Override
    public IThrowableProxy[] getSuppressed() {
        IThrowableProxy[] suppressed = original.getSuppressed();
        return suppressed == null
                ? new IThrowableProxy[0]
                : Stream.of(suppressed).map(CleanThrowable::new).toArray(IThrowableProxy[]::new);
    }

    @Override
    public boolean isCyclic() {
        return original.isCyclic();
    }

    private static @Nullable String clean(@Nullable String text) {
        return text == null ? null : LogText.clean(text);
    }
}
