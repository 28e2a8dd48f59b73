package io.kadmos.cli.common;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;

import io.kadmos.client.internal.ClientFailure;

/** Ends a command with a message and an exit code. */
public final class Failure extends ClientFailure {

    public static final int FAILED = 1;
    public static final int USAGE = 2;
    public static final int NOT_FOUND = 3;
    public static final int CONDITION_FAILED = 4;
    public static final int INCONSISTENT = 5;

    private static final long serialVersionUID = 1;

    private final int exitCode;

    public Failure(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    public Failure(String message) {
        this(FAILED, message);
    }

    /** An exit code that needs no message. */
    public static Failure silent(int exitCode) {
        return new Failure(exitCode, "");
    }

    public static Failure usage(String message) {
        return new Failure(USAGE, message);
    }

    /** The failure of a local file operation, such as "read backup.gz". */
    public static Failure cannot(String action, IOException cause) {
        return new Failure("cannot " + action + ": " + switch (cause) {
            case NoSuchFileException _ -> "no such file or directory";
            case AccessDeniedException _ -> "permission denied";
            default -> describe(cause);
        });
    }

    /** The exit code for a failure of a command or of one of its requests. */
    public static int exitCode(ClientFailure failure) {
        if (failure instanceof Failure own) {
            return own.exitCode;
        }
        return switch (failure.status()) {
            case 404 -> failure.type().endsWith("not-found") ? NOT_FOUND : FAILED;
            case 412 -> CONDITION_FAILED;
            default -> failure.type().equals(INVALID) ? USAGE : FAILED;
        };
    }
}
