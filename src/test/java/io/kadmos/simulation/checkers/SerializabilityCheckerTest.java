package io.kadmos.simulation.checkers;

import static io.kadmos.simulation.checkers.SerializabilityChecker.INITIAL;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.simulation.checkers.SerializabilityChecker.Access;
import io.kadmos.simulation.checkers.SerializabilityChecker.Operation;

class SerializabilityCheckerTest {

    private final List<Operation> history = new ArrayList<>();

    @Test
    void acceptsOverlappingTransactionsInAnOrderOtherThanThatOfTheirCalls() {
        add(0, 10, List.of(x(1), y(1)), List.of(x(2), y(2)));
        add(1, 9, List.of(x(INITIAL)), List.of(x(1), y(1)));
        add(11, 12, List.of(x(2), y(2)), List.of());
        assertThat(check()).isEmpty();
    }

    @Test
    void rejectsALostUpdate() {
        add(0, 10, List.of(x(INITIAL)), List.of(x(1)));
        add(0, 10, List.of(x(INITIAL)), List.of(x(2)));
        assertThat(check()).isPresent();
    }

    @Test
    void rejectsWriteSkew() {
        add(0, 10, List.of(x(INITIAL), y(INITIAL)), List.of(x(1)));
        add(0, 10, List.of(x(INITIAL), y(INITIAL)), List.of(y(1)));
        assertThat(check()).isPresent();
    }

    @Test
    void rejectsAPartialRead() {
        add(0, 10, List.of(), List.of(x(1), y(1)));
        add(0, 10, List.of(x(1), y(INITIAL)), List.of());
        assertThat(check()).isPresent();
    }

    @Test
    void rejectsAPartialReadByTwoConsecutiveRequests() {
        add(0, 10, List.of(), List.of(x(1), y(1)));
        add(1, 2, List.of(x(1)), List.of());
        add(3, 4, List.of(y(INITIAL)), List.of());
        assertThat(check()).isPresent();
    }

    @Test
    void rejectsAStaleReadThatWouldBeSerializableWithoutRealTime() {
        add(0, 1, List.of(), List.of(x(1)));
        add(2, 3, List.of(x(INITIAL)), List.of());
        assertThat(check()).isPresent();
    }

    @Test
    void rejectsWritesThatAreOrderedDifferentlyOnTwoKeys() {
        add(0, 10, List.of(), List.of(x(1), y(2)));
        add(0, 10, List.of(), List.of(x(2), y(1)));
        assertThat(check()).isPresent();
    }

    @Test
    void aTransactionWithAnUnknownOutcomeTakesEffectCompletelyOrNotAtAll() {
        add(0, Attempt.NEVER, List.of(), List.of(x(1), y(7)));
        add(3, 4, List.of(y(INITIAL)), List.of());
        assertThat(check()).isEmpty();
        add(1, 2, List.of(x(1)), List.of());
        assertThat(check()).isPresent();
    }

    private void add(long calledAt, long endedAt, List<Access> reads, List<Access> writes) {
        history.add(new Operation(history.size(), calledAt, endedAt, reads, writes));
    }

    private Optional<String> check() {
        return SerializabilityChecker.check(history, _ -> List.of(1, 2));
    }

    private static Access x(int value) {
        return new Access(Key.of("x"), value);
    }

    private static Access y(int value) {
        return new Access(Key.of("y"), value);
    }
}
