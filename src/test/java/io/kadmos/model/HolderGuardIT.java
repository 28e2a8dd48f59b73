package io.kadmos.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.model.PolicyFile.Mode;
import io.kadmos.model.PolicyFile.Policy;

/** Pauses a write of Alice with {@code lockKey} at one of its calls to the store, while Bob takes her lock. */
@Tag("long")
final class HolderGuardIT {

    private static final String KEY = "a/state";
    private static final String AS_ALICE = "/kv/" + KEY + "?lockKey=lock&ID=alice";
    private static final String AS_BOB = "/kv/" + KEY + "?lockKey=lock&ID=bob";
    private static final int LARGE = Generator.SMALL + 1;

    @AutoClose
    private static final ModelNode NODE = new ModelNode();

    @BeforeEach
    void lockForAlice() throws InterruptedException {
        NODE.reset();
        assertThat(send("LOCK", "/kv/lock", "{\"ID\":\"alice\"}")).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"PUT, '', 1, PLAIN", "PUT, '', 1, HISTORY", "PUT, '', 1, WRITE_ONCE", "PUT, '', 1, CACHE",
            "PUT, '', " + LARGE + ", PLAIN", "PUT, '', " + LARGE + ", HISTORY", "POST, &add=1, 0, PLAIN",
            "POST, &append, 1, HISTORY", "DELETE, '', 0, PLAIN"})
    void refusesAWriteAfterTheNextHolderHasDeletedTheKey(String method, String query, int bytes, Mode mode) {
        NODE.replace(new PolicyFile(List.of(new Policy("a/", mode, 5_000_000, false))));
        beforeCommit(() -> {
            NODE.replace(PolicyFile.NONE); // a write-once key cannot be deleted
            takeOverAndDelete();
        });

        assertThat(send(method, AS_ALICE + query, "x".repeat(bytes))).isEqualTo(412);
        assertThat(NODE.version(KEY)).isNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void refusesAWriteIfTheKeyIsDeletedAfterAnEarlyRead(int reads) {
        afterCalls(reads, HolderGuardIT::takeOverAndDelete);

        assertThat(send("PUT", AS_ALICE, "late", "Idempotency-Key: " + NODE.unique())).isEqualTo(412);
        assertThat(NODE.version(KEY)).isNull();
    }

    @Test
    void refusesAWriteAfterTheTombstoneOfTheNextHolderWasDropped() {
        NODE.dropTombstones();
        beforeCommit(() -> {
            takeOverAndDelete();
            NODE.dropTombstones();
        });

        assertThat(send("PUT", AS_ALICE, "late")).isEqualTo(412);
    }

    @Test
    void acceptsAWriteOfTheHolderThatOutlastsATombstone() {
        assertThat(send("DELETE", AS_ALICE, "")).isEqualTo(204);
        afterCalls(2, NODE::dropTombstones);

        assertThat(send("PUT", AS_ALICE, "slow")).isEqualTo(201);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "1, false", LARGE + ", true"})
    void acceptsAWriteThatLosesItsLockIfTheKeyIsUnchanged(int bytes, boolean hasTombstone) {
        NODE.dropTombstones();
        if (hasTombstone) {
            assertThat(send("DELETE", AS_ALICE, "")).isEqualTo(204);
        }
        afterCalls(2, () -> {
            takeOver();
            NODE.advance(Duration.ofMinutes(2));
        });

        assertThat(send("PUT", AS_ALICE, "x".repeat(bytes))).isEqualTo(201);
    }

    @Test
    void recognizesAnAttemptThatItsRetryHasOvertaken() {
        String retry = "Idempotency-Key: " + NODE.unique();
        beforeCommit(() -> {
            assertThat(send("PUT", AS_ALICE, "once", retry)).isEqualTo(201);
            takeOverAndDelete();
        });

        assertThat(send("PUT", AS_ALICE, "once", retry)).isEqualTo(201);
        assertThat(NODE.version(KEY)).isNull();
    }

    private static void takeOver() {
        assertThat(send("UNLOCK", "/kv/lock", "")).isEqualTo(200);
        assertThat(send("LOCK", "/kv/lock", "{\"ID\":\"bob\"}")).isEqualTo(200);
    }

    private static void takeOverAndDelete() {
        takeOver();
        assertThat(send("PUT", AS_BOB, "of Bob")).isIn(201, 204);
        assertThat(send("DELETE", AS_BOB, "")).isEqualTo(204);
    }

    private static void beforeCommit(Runnable meanwhile) {
        AtomicBoolean hasPaused = new AtomicBoolean();
        NODE.gate.passCallsTo(call -> {
            if (call.written().contains(KEY) && !hasPaused.getAndSet(true)) {
                meanwhile.run();
            }
            call.result().complete(call.run().get());
        });
    }

    /** The first call reads the key, and the second reads the lock. */
    private static void afterCalls(int calls, Runnable meanwhile) {
        AtomicInteger made = new AtomicInteger();
        NODE.gate.passCallsTo(call -> {
            Object outcome = call.run().get();
            if (made.incrementAndGet() == calls) {
                meanwhile.run();
            }
            call.result().complete(outcome);
        });
    }

    private static int send(String method, String target, String body, String... headers) {
        return NODE.sendDirectly(method, target, body, headers).statusCode();
    }
}
