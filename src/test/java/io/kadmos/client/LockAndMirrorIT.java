package io.kadmos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

import io.kadmos.testing.FaultyProxy.Exchange;

/** What the client keeps up in the background. */
final class LockAndMirrorIT extends ClientScenario {

    private static final String LOST = "/problems/lock-lost";

    @Test
    void aLockIsRenewedAndThenPassesToAWaitingClient() {
        once("LOCK", Exchange::deliver);
        Lock first = client.lock("locks/renewed", HOUR);
        CompletableFuture<Lock> second = CompletableFuture.supplyAsync(() -> other.lock("locks/renewed", HOUR));
        for (int renewal = 0; renewal < 2; renewal++) {
            String etag = other.get("locks/renewed").orElseThrow().etag();
            AtomicInteger requests = once("renew", Exchange::deliver);
            jump = jump.plusMinutes(21);
            await().atMost(TIMEOUT).until(() -> requests.get() > 1);
            assertThat(other.get("locks/renewed").orElseThrow().etag()).isNotEqualTo(etag);
        }
        assertThat(first.isHeld()).isTrue();
        assertThat(other.tryLock("locks/renewed", HOUR, Duration.ofMillis(50))).isEmpty();
        assertThat(second).isNotDone();

        once("unlock", exchange -> {
            exchange.deliver();
            second.join();
        });
        first.close();
        try (Lock next = second.join()) {
            assertThat(next.fence()).isGreaterThan(first.fence());
        }
        assertThat(first.isHeld()).isFalse();
    }

    @Test
    void aLockThatWasForcedOpenReportsItsLoss() {
        Lock lock = client.lock("locks/forced", HOUR);
        CompletableFuture<Boolean> loss = new CompletableFuture<>();
        lock.onLoss(() -> loss.complete(lock.isHeld()));
        other.delete("locks/forced");
        try (Lock _ = other.lock("locks/forced", HOUR)) {
            jump = Duration.ofMinutes(21);
            assertThat(loss.join()).isFalse();
            assertThat(failureOf(lock::close).type()).isEqualTo(LOST);
        }
    }

    @Test
    void closingALockFindsALossThatNoRenewalHasSeen() {
        Lock lock = client.lock("locks/unseen", HOUR);
        other.delete("locks/unseen");
        assertThat(failureOf(lock::close).type()).isEqualTo(LOST);
    }

    @Test
    void aLockWithoutRenewalsIsLostBeforeItExpires() {
        Lock lock = client.lock("locks/silent", HOUR);
        CompletableFuture<Boolean> loss = new CompletableFuture<>();
        lock.onLoss(() -> loss.complete(true));
        AtomicInteger renewals = once("renew", Exchange::staySilent);
        jump = Duration.ofMinutes(39);
        await().atMost(TIMEOUT).until(() -> renewals.get() > 0);
        jump = Duration.ofMinutes(40);
        assertThat(lock.isHeld()).isFalse();
        loss.join();
        jump = Duration.ZERO;
        assertThat(lock.isHeld()).isFalse();
        assertThat(failureOf(lock::close).type()).isEqualTo(LOST);
        assertThat(other.get("locks/silent")).isEmpty();
    }

    @Test
    void anInterruptedThreadReleasesItsLock() {
        try (Lock _ = client.lock("locks/interrupted", HOUR)) {
            Thread.currentThread().interrupt();
        }
        assertThat(Thread.interrupted()).isTrue();
        assertThat(other.get("locks/interrupted")).isEmpty();
    }

    @Test
    void aMirrorIsCompleteAtOnceAndExactAfterAReset() {
        List<Operation> puts = new ArrayList<>(List.of(Operation.put("m/large", "x".repeat(100_000))));
        IntStream.range(0, 50).forEach(i -> puts.add(Operation.put("m/" + i, "" + i)));
        other.batch(puts);
        once("follow", exchange -> exchange.forwardUpTo(3000));
        try (Mirror mirror = client.mirror("m/")) {
            assertThat(texts(mirror.entries().values())).hasSize(51).isEqualTo(texts(other.list("m/").toList()));
            Map<String, Entry> heard = new ConcurrentHashMap<>();
            mirror.onChange((key, entry) -> heard.compute(key, (_, _) -> entry.orElse(null)));
            other.delete("m/0");
            await().atMost(TIMEOUT).until(() -> mirror.get("m/0").isEmpty());

            List<Exchange> refused = new CopyOnWriteArrayList<>();
            proxy.use(exchange -> {
                refused.add(exchange);
                exchange.respond(401, "text/html", "");
            });
            proxy.disconnect();
            await().atMost(TIMEOUT).until(() -> !refused.isEmpty());
            other.delete("m/1");
            other.put("m/2", "changed");
            assertThat(mirror.isSynced()).isFalse();
            assertThat(mirror.entries()).hasSize(50);

            proxy.use(exchange -> exchange.replace("(?i)(Last-Event-ID:).*", "$1 " + idOfAnotherStream()).forward());
            await().atMost(TIMEOUT).until(mirror::isSynced);
            await().atMost(TIMEOUT).untilAsserted(
                    () -> assertThat(texts(mirror.entries().values())).isEqualTo(texts(other.list("m/").toList())));
            await().atMost(TIMEOUT).untilAsserted(
                    () -> assertThat(texts(heard.values())).isEqualTo(texts(mirror.entries().values())));
        }
    }

    @Test
    void aBlockedOrFailingListenerDelaysNothingElseAndGetsTheLatestState() {
        other.put("heard/a", "1");
        CompletableFuture<Boolean> gate = new CompletableFuture<>();
        List<String> slow = new CopyOnWriteArrayList<>();
        List<String> failing = new CopyOnWriteArrayList<>();
        try (Mirror mirror = client.mirror("heard/")) {
            mirror.onChange((_, entry) -> {
                slow.add(entry.orElseThrow().text());
                gate.join();
            });
            mirror.onChange((_, entry) -> {
                failing.add(entry.orElseThrow().text());
                throw new IllegalStateException("a bug in the listener");
            });
            await().atMost(TIMEOUT).until(() -> slow.contains("1"));
            for (String value : List.of("2", "3")) {
                other.put("heard/a", value);
                await().atMost(TIMEOUT).until(() -> failing.contains(value));
            }
            gate.complete(true);
            await().atMost(TIMEOUT).untilAsserted(() -> assertThat(slow).containsExactly("1", "3"));
        }
    }

    @Test
    void aValueThatIsTooLargeIsReportedAndStopsNoOtherKey() {
        other.put("huge/a", "small");
        try (Mirror early = client.mirror("huge/")) {
            String etag = other.put("huge/a", new byte[65 << 20]);
            other.put("huge/b", "later");
            await().atMost(TIMEOUT).until(() -> early.get("huge/b").isPresent()
                    && early.get("huge/a").orElseThrow().etag().equals(etag));
            try (Mirror late = client.mirror("huge/")) {
                for (List<Entry> entries : List.of(List.copyOf(early.entries().values()),
                        List.copyOf(late.entries().values()), client.list("huge/").toList())) {
                    assertThat(entries).map(Entry::hasValue).containsExactly(false, true);
                    assertThat(failureOf(entries.getFirst()::text)).hasMessageContaining("huge/a", "64 MiB");
                    assertThat(failureOf(entries.getFirst()::bytes)).hasMessageContaining("download");
                }
            }
            assertThat(failureOf(() -> client.get("huge/a"))).hasMessageContaining("64 MiB");
            assertThat(client.batch(List.of(Operation.get("huge/a"))).getFirst().failure()).isPresent();
            other.put("huge/a", "small again");
            await().atMost(TIMEOUT).until(() -> early.get("huge/a").orElseThrow().hasValue());
            assertThat(early.get("huge/a").orElseThrow().text()).isEqualTo("small again");
        }
    }

    private String idOfAnotherStream() {
        try (var lines = gateway.lines("/kv/?prefix=other/&follow").body()) {
            return lines.filter(line -> line.startsWith("id:")).findFirst().orElseThrow().substring(3).strip();
        }
    }

    private static Map<String, Integer> texts(Collection<Entry> entries) {
        return entries.stream().collect(Collectors.toMap(Entry::key, entry -> entry.text().hashCode()));
    }
}
