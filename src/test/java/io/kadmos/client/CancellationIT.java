package io.kadmos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.client.internal.Claim;
import io.kadmos.client.internal.Deadline;
import io.kadmos.client.internal.Exchanges;
import io.kadmos.client.internal.Lease;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.OptionNames;
import io.kadmos.client.internal.Tls;
import io.kadmos.testing.FaultyProxy.Exchange;

/** How blocking methods end at an interrupt, at {@code close} and beside a silent node, and what they leave behind. */
final class CancellationIT extends ClientScenario {

    /** Less than the default retry time, which a call that ignores its cancellation would use up. */
    private static final int PROMPT_SECONDS = 25;

    @ParameterizedTest
    @CsvSource({"interrupt,silence", "close,silence", "interrupt,pause", "close,pause"})
    void everyBlockingMethodEndsWhenItIsCancelled(String cause, String state) throws Exception {
        List<ThrowingCallable> calls = List.of(() -> client.get("k"), () -> client.put("k", "v"),
                () -> client.delete("k"), () -> client.add("k", 1), () -> client.update("k", _ -> "v"),
                () -> client.upload("k", () -> new ByteArrayInputStream(new byte[1])),
                () -> client.download("k", OutputStream.nullOutputStream()), () -> client.keys("k").toList(),
                () -> client.updateAll(List.of("k"), values -> values.put("k", "v")),
                () -> client.batch(List.of(Operation.get("k"))).getFirst().entry(), () -> client.lock("k", HOUR),
                () -> client.tryLock("k", HOUR, HOUR), () -> client.mirror("k"));
        CountDownLatch arrived = new CountDownLatch(calls.size());
        proxy.use(exchange -> {
            if (state.equals("pause")) {
                exchange.respond(503, "text/html\r\nRetry-After: 30", "");
            }
            arrived.countDown();
            exchange.staySilent();
        });
        List<FutureTask<Boolean>> tasks = calls.stream().map(call -> new FutureTask<>(
                () -> failureOf(call).status() == 0 && Thread.interrupted() == cause.equals("interrupt"))).toList();
        List<Thread> threads = tasks.stream().map(task -> Thread.ofPlatform().daemon().start(task)).toList();
        arrived.await();
        Thread.sleep(300); // lets the responses arrive

        cancel(cause, threads);
        for (FutureTask<Boolean> task : tasks) {
            assertThat(task.get(PROMPT_SECONDS, TimeUnit.SECONDS)).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({"interrupt,before", "close,before", "interrupt,after", "close,after"})
    void aCancelledAcquisitionLeavesNoLock(String cause, String moment) throws Exception {
        String key = "locks/" + cause + "-" + moment;
        CountDownLatch arrived = new CountDownLatch(1);
        CompletableFuture<Integer> granted = new CompletableFuture<>();
        once("LOCK", exchange -> {
            if (moment.equals("before")) {
                arrived.countDown();
                Thread.sleep(50);
            }
            granted.complete(exchange.deliver());
            arrived.countDown();
            exchange.staySilent();
        });
        FutureTask<KadmosException> task = new FutureTask<>(() -> failureOf(() -> client.lock(key, HOUR)));
        Thread thread = Thread.ofPlatform().daemon().start(task);
        arrived.await();
        cancel(cause, List.of(thread));

        assertThat(task.get()).hasMessageContaining(cause);
        assertThat(granted.get()).isEqualTo(200);
        await().atMost(TIMEOUT).until(() -> other.get(key).isEmpty());
    }

    @Test
    void anAcquisitionWhoseGrantsAreAllLateLeavesNoLock() {
        proxy.use(exchange -> {
            jump = jump.plusMinutes(exchange.is("lease") ? 21 : 0);
            exchange.forward();
        });
        assertThat(failureOf(() -> client.lock("locks/late", HOUR))).hasMessageContaining("must be longer");
        await().atMost(TIMEOUT).until(() -> other.get("locks/late").isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"interrupt", "close"})
    void aCancelledReleaseIsTriedOnceMore(String cause) {
        Lock lock = client.lock("locks/release-" + cause, HOUR);
        Thread caller = Thread.currentThread();
        once("unlock", exchange -> {
            cancel(cause, List.of(caller));
            exchange.staySilent();
        });
        lock.close();
        assertThat(Thread.interrupted()).isEqualTo(cause.equals("interrupt"));
        assertThat(other.get("locks/release-" + cause)).isEmpty();
    }

    @Test
    void tryLockEndsSoonAfterItsWaitIfTheNodeIsSilent() throws Exception {
        once("LOCK", granted -> {
            granted.deliver();
            proxy.use(exchange -> {
                if (exchange.is("UNLOCK")) {
                    exchange.forward();
                } else {
                    exchange.staySilent();
                }
            });
        });
        FutureTask<KadmosException> task = new FutureTask<>(
                () -> failureOf(() -> client.tryLock("locks/silent", HOUR, Duration.ZERO)));
        Thread.ofPlatform().daemon().start(task);
        assertThat(task.get(PROMPT_SECONDS, TimeUnit.SECONDS)).hasMessageContaining("no response");
        await().atMost(TIMEOUT).until(() -> other.get("locks/silent").isEmpty());
    }

    @Test
    void tryLockLeavesASilentNodeInTime() {
        proxy.use(Exchange::staySilent);
        try (KadmosClient two = KadmosClient.connect(proxy.url(),
                "http://127.0.0.1:" + gateway.port("local.server.port"));
                Lock lock = two.tryLock("locks/second", HOUR, Duration.ZERO).orElseThrow()) {
            assertThat(lock.isHeld()).isTrue();
        }
    }

    @Test
    void mirrorLeavesASilentNodeBeforeTheLimitOfAnIdleStream() throws Exception {
        proxy.use(Exchange::staySilent);
        try (KadmosClient two = KadmosClient.connect(proxy.url(),
                "http://127.0.0.1:" + gateway.port("local.server.port"))) {
            FutureTask<Mirror> task = new FutureTask<>(() -> two.mirror("silent/"));
            Thread.ofPlatform().daemon().start(task);
            assertThat(task.get(55, TimeUnit.SECONDS).isSynced()).isTrue();
        }
    }

    /** As the command line acquires a lock: without a limit after the wait, and without retries of refusals. */
    @Test
    void anExplicitWaitOutlastsTheRetryTime() {
        other.put("locks/outage", "taken");
        AtomicInteger requests = new AtomicInteger();
        proxy.use(exchange -> {
            switch (requests.incrementAndGet()) {
                case 1, 3 -> exchange.respond(503, "text/html", "");
                case 4 -> other.delete("locks/outage");
                default -> exchange.forward();
            }
        });
        Exchanges exchanges = new Exchanges(Tls.unused(), Optional::empty, new OptionNames("", "", ""));
        try {
            Nodes nodes = new Nodes(List.of(proxy.url()), exchanges, Duration.ZERO, _ -> {});
            Lease.acquire(nodes, new Claim("locks/outage", HOUR, null), Deadline.after(HOUR), () -> {}).orElseThrow()
                    .release();
            assertThat(requests).hasValueGreaterThan(5);
        } finally {
            exchanges.close();
        }
    }

    @Test
    void aBlockedSupplierOfTokensDelaysNoRenewal() {
        Thread caller = Thread.currentThread();
        CompletableFuture<String> never = new CompletableFuture<>();
        try (KadmosClient blocked = KadmosClient.builder(proxy.url())
                .token(() -> Thread.currentThread().equals(caller) ? "token" : never.join())
                .build(() -> Instant.now().plus(jump)); Lock _ = blocked.lock("locks/token", HOUR)) {
            String etag = other.get("locks/token").orElseThrow().etag();
            jump = Duration.ofMinutes(21);
            await().atMost(TIMEOUT).until(() -> !other.get("locks/token").orElseThrow().etag().equals(etag));
        } finally {
            never.complete("token");
        }
    }

    @Test
    void aMirrorFailsIfItsStreamsNeverDeliverTheKeys() throws Exception {
        proxy.use(exchange -> exchange.respond(200, "text/event-stream\r\nKadmos-Initial: true", ""));
        try (KadmosClient impatient = KadmosClient.builder(proxy.url()).retryFor(Duration.ofMillis(100)).build()) {
            FutureTask<KadmosException> task = new FutureTask<>(() -> failureOf(() -> impatient.mirror("k")));
            Thread.ofPlatform().daemon().start(task);
            assertThat(task.get(PROMPT_SECONDS, TimeUnit.SECONDS)).hasMessageContaining("ended the stream");
        }
    }

    private void cancel(String cause, List<Thread> threads) {
        if (cause.equals("close")) {
            client.close();
        } else {
            threads.forEach(Thread::interrupt);
        }
    }
}
