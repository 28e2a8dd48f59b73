package io.kadmos.cli;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;

/** Ends a command with a message and an exit code. */
final class Failure extends RuntimeException {

    static final int FAILED = 1;
    static final int USAGE = 2;
    static final int NOT_FOUND = 3;
    static final int CONDITION_FAILED = 4;

    private static final long serialVersionUID = 1;

    private final int exitCode;

    Failure(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    Failure(String message) {
        this(FAILED, message);
    }

    static Failure usage(String message) {
        return new Failure(USAGE, message);
    }

    /** The failure of a local file operation, such as "read backup.gz". */
    static Failure cannot(String action, IOException cause) {
        return new Failure("cannot " + action + ": " + switch (cause) {
            case NoSuchFileException _ -> "no such file or directory";
            case AccessDeniedException _ -> "permission denied";
            default -> describe(cause);
        });
    }

    /** The first message in a chain of causes. Many exceptions of the HTTP client have none of their own. */
    static String describe(Throwable thrown) {
        Throwable cause = thrown;
        while (cause.getMessage() == null && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
    }

    int exitCode() {
        return exitCode;
    }
}
