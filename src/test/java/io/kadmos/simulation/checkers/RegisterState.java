package io.kadmos.simulation.checkers;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.Version;

/**
 * The state of a register as clients can observe it: which attempt wrote its value, and which writes it still
 * recognises on a retry.
 *
 * @param writer the number of the attempt that wrote the current value, or {@link #ABSENT}
 * @param remembered only operations that were retried, because no attempt asks for the others
 */
public record RegisterState(int writer, List<Remembered> remembered) {

    public static final int ABSENT = -1;
    public static final RegisterState EMPTY = new RegisterState(ABSENT, List.of());
    /** Whether a write found the key absent; this is unknown after an uncertain expiry. */
    enum Creation {
        CREATED, REPLACED, EITHER;

        boolean mayBe(boolean created) {
            return this == EITHER || created == (this == CREATED);
        }
    }

    /**
     * A write that is recognised on a retry.
     *
     * @param version the version that the write set, if a client received it
     */
    record Remembered(OpId op, int attempt, Optional<Version> version, Creation creation) {}

    boolean isAbsent() {
        return writer == ABSENT;
    }

    public Optional<Remembered> find(OpId op) {
        for (Remembered each : remembered) {
            if (each.op().equals(op)) {
                return Optional.of(each);
            }
        }
        return Optional.empty();
    }

    /** The state after the value expires; expiry is not a write. */
    RegisterState expired() {
        return new RegisterState(ABSENT, remembered);
    }

    /** The state after a write that need not be remembered. */
    public RegisterState written(int newWriter) {
        return new RegisterState(newWriter, remembered);
    }

    /** The state after a write that may be retried. */
    public RegisterState written(int newWriter, Remembered newest) {
        List<Remembered> all = new ArrayList<>(remembered);
        all.add(newest);
        return new RegisterState(newWriter, List.copyOf(all));
    }
}
