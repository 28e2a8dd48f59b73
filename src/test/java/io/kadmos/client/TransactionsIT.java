package io.kadmos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

import io.kadmos.testing.FaultyProxy.Exchange;
import io.kadmos.testing.FaultyProxy.Script;

/** Transactions, and updates of several keys. */
final class TransactionsIT extends ClientScenario {

    @Test
    void returnsTheResultsOfAllOperations() {
        String etag = other.put("all/a", "1");
        List<Operation.Result> results = client.transact(List.of(Operation.get("all/a"),
                Operation.delete("all/a", WriteOption.ifMatch(etag)), Operation.get("all/a"),
                Operation.put("all/é", new byte[]{-1}, WriteOption.ifAbsent(), WriteOption.ttl(HOUR)),
                Operation.get("all/é")));

        assertThat(results.get(0).entry().orElseThrow()).returns("1", Entry::text).returns(etag, Entry::etag);
        assertThat(results.subList(1, 3)).allMatch(result -> result.etag().isEmpty() && result.entry().isEmpty());
        assertThat(results.get(3).etag()).contains(other.get("all/é").orElseThrow().etag());
        assertThat(results.get(4).entry().orElseThrow().bytes()).containsExactly(-1);
        assertThat(results.get(4).entry().orElseThrow().expiresAt()).isPresent();
        assertThat(client.transact(List.of())).isEmpty();
    }

    @Test
    void appliesNothingIfAConditionOrALimitFails() {
        other.put("none/b", "taken");
        Operation first = Operation.put("none/a", "1");
        assertThat(failureOf(
                () -> client.transact(List.of(first, Operation.put("none/b", "2", WriteOption.ifAbsent())))))
                .returns(412, KadmosException::status).returns(false, KadmosException::isOutcomeUnknown)
                .returns("/problems/precondition-failed", KadmosException::type).hasMessageEndingWith("for none/b");
        assertThat(failureOf(() -> client.transact(List.of(first, Operation.put("none/b", new byte[600_000])))))
                .returns(413, KadmosException::status).hasMessageStartingWith("then[1]");
        assertThat(other.keys("none/")).containsExactly("none/b");
    }

    @Test
    void appliesNothingIfACheckFails() {
        String etag = other.put("check/a", "1");
        List<Operation> operations = List.of(Operation.check("check/a", WriteOption.ifMatch(etag)),
                Operation.get("check/a"), Operation.check("check/none", WriteOption.ifAbsent()),
                Operation.put("check/b", "1"));
        assertThat(client.transact(operations)).map(result -> result.etag().isPresent())
                .containsExactly(false, true, false, true);
        other.delete("check/b");
        other.put("check/a", "2");

        assertThat(failureOf(() -> client.transact(operations))).returns(412, KadmosException::status);
        assertThat(failureOf(() -> client.transact(operations.subList(0, 1)))).returns(412, KadmosException::status);
        assertThat(failureOf(() -> client.batch(operations)).type()).isEqualTo("/client/invalid-argument");
        assertThat(failureOf(() -> Operation.check("k", WriteOption.ttl(HOUR)))).hasMessageContaining("ifMatch");
        assertThat(other.get("check/b")).isEmpty();
    }

    @Test
    void aGuardedTransactionWritesOnlyWhileItsLockIsHeld() {
        Lock lock = client.lock("guard/lock", HOUR);
        client.transact(lock, List.of(Operation.put("guard/a", "1")));
        assertThat(
                failureOf(() -> client.transact(lock, List.of(Operation.put("guard/a", "2", WriteOption.ifAbsent()))))
                        .type())
                .isEqualTo("/problems/precondition-failed");
        assertThat(lock.isHeld()).isTrue();
        other.delete("guard/lock");

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(failureOf(() -> client.transact(lock, List.of(Operation.put("guard/a", "3")))))
                    .returns("/problems/lock-lost", KadmosException::type).returns(412, KadmosException::status)
                    .returns(false, KadmosException::isOutcomeUnknown);
            assertThat(lock.isHeld()).isFalse();
        }
        assertThat(other.get("guard/a").orElseThrow().text()).isEqualTo("1");
    }

    @Test
    void aGuardedUpdateEndsWhenItsLockIsLost() {
        Lock lock = client.lock("guarded/lock", HOUR);
        client.updateAll(lock, List.of("guarded/a"), values -> values.put("guarded/a", "1"));
        assertThat(failureOf(() -> client.updateAll(lock, List.of("guarded/a"), values -> {
            other.delete("guarded/lock");
            values.put("guarded/a", "2");
        })).type()).isEqualTo("/problems/lock-lost");
        assertThat(other.get("guarded/a").orElseThrow().text()).isEqualTo("1");
    }

    @Test
    void aFailedReadHasNoUnknownOutcome() {
        once("/txn", _ -> proxy.use(exchange -> exchange.respond(401, "text/html", "")));
        assertThat(failureOf(() -> client.transact(List.of(Operation.get("k")))).isOutcomeUnknown()).isFalse();
    }

    @Test
    void anUpdateCreatesReplacesAndDeletesAndLeavesTheRestAlone() {
        other.put("edit/replaced", "1", WriteOption.ttl(HOUR), WriteOption.contentType("text/csv"));
        other.put("edit/deleted", "1");
        String kept = other.put("edit/kept", "1");
        Entry before = other.get("edit/replaced").orElseThrow();

        assertThat(client.updateAll(List.of("edit/replaced", "edit/deleted", "edit/kept", "edit/new", "edit/absent"),
                values -> {
                    values.put("edit/replaced", "2");
                    values.put("edit/new", values.remove("edit/deleted"));
                })).isEqualTo(Map.of("edit/replaced", "2", "edit/kept", "1", "edit/new", "1"));

        assertThat(other.keys("edit/")).containsExactly("edit/kept", "edit/new", "edit/replaced");
        assertThat(other.get("edit/kept").orElseThrow().etag()).isEqualTo(kept);
        assertThat(other.get("edit/replaced").orElseThrow()).returns("2", Entry::text)
                .returns(before.expiresAt(), Entry::expiresAt).returns("text/csv", Entry::contentType);
    }

    @Test
    void anUpdateStartsAgainIfAKeyThatItOnlyReadsHasChanged() {
        AtomicInteger calls = new AtomicInteger();
        client.updateAll(List.of("skew/from", "skew/to"), values -> {
            values.put("skew/to", values.getOrDefault("skew/from", "absent"));
            if (calls.incrementAndGet() < 3) {
                other.put("skew/from", calls.toString());
            }
        });
        assertThat(other.get("skew/to").orElseThrow().text()).isEqualTo("2");
    }

    @Test
    void anUpdateWritesNothingIfItsFunctionFailsOrIsInvalid() {
        List<String> keys = List.of("bad/a", "bad/b");
        assertThatThrownBy(() -> client.updateAll(keys, count("bad/a").andThen(_ -> {
            throw new IllegalStateException("overdrawn");
        }))).hasMessage("overdrawn");
        assertThat(List.of(count("bad/other"), values -> values.put("bad/b", null))).allSatisfy(
                function -> assertThat(failureOf(() -> client.updateAll(keys, count("bad/a").andThen(function))).type())
                        .isEqualTo("/client/invalid-argument"));
        assertThat(other.keys("bad/")).isEmpty();
    }

    @Test
    void anUpdateIsAppliedOnceIfItsResponseIsLost() {
        onFirstWrite(Exchange::deliver);
        client.updateAll(List.of("lost"), count("lost"));
        assertThat(other.get("lost").orElseThrow().text()).isEqualTo("1");
    }

    @Test
    void aDelayedWriteIsNotAppliedAfterItsRetryHasFailed() throws Exception {
        AtomicReference<Exchange> delayed = new AtomicReference<>();
        onFirstWrite(exchange -> {
            delayed.set(exchange);
            other.put("delayed", "10");
        });
        assertThat(client.updateAll(List.of("delayed"), count("delayed"))).containsEntry("delayed", "11");
        other.delete("delayed");

        assertThat(delayed.get().deliver()).isEqualTo(412);
        assertThat(other.get("delayed")).isEmpty();
    }

    @Test
    void anUpdateDoesNotStartAgainIfNodesMayHaveForgottenItsWrite() {
        onFirstWrite(exchange -> {
            exchange.deliver();
            proxy.use(retry -> {
                jump = Duration.ofMinutes(11);
                retry.replace("Idempotency-Key: ", "Idempotency-Key: forgotten").forward();
            });
        });
        assertThat(failureOf(() -> client.updateAll(List.of("late"), count("late"))).isOutcomeUnknown()).isTrue();
        assertThat(other.get("late").orElseThrow().text()).isEqualTo("1");
    }

    private void onFirstWrite(Script fault) {
        AtomicInteger writes = new AtomicInteger();
        proxy.use(exchange -> (exchange.body().contains("\"put\"") && writes.getAndIncrement() == 0
                ? fault
                : (Script) Exchange::forward).handle(exchange));
    }

    private static Consumer<Map<String, String>> count(String key) {
        return values -> values.put(key, Long.toString(Long.parseLong(values.getOrDefault(key, "0")) + 1));
    }
}
