package io.kadmos.suite.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.client.Entry;
import io.kadmos.client.Lock;
import io.kadmos.testing.FaultyProxy;

/** The part of the {@link ClientScenarios} that is about locks. */
abstract class ClientLockScenarios extends ClientFixture {

    static final String LOST = "error 412 /problems/lock-lost false ";
    static final String FENCE = "\\d+";

    private static final String INVALID = "error 0 /client/invalid-argument false ";
    private static final String WITH_TICKET = "text/plain\r\nKadmos-Ticket: 7";

    @Test
    void aLockWaitsForItsHolderAndHasAGreaterFence() {
        inEachLanguage(it -> {
            ClientDriver client = it.connect();
            long fence;
            try (Lock first = direct.lock(it.key("lock"), TIMEOUT)) {
                fence = first.fence();
                assertThat(client.run("lock", it.key("lock"), "3600", "2")).isEqualTo("taken");
                client.send("lock", it.key("lock"), "3600");
            }
            assertThat(Long.parseLong(client.result())).isGreaterThan(fence);
            assertThat(client.run("unlock")).isEqualTo("ok");
            assertThat(direct.get(it.key("lock"))).isEmpty();
        });
    }

    @Test
    void aLockIsAcquiredAndRenewedWhileOneOfTwoNodesIsSilent() {
        inEachLanguage(it -> {
            AtomicInteger silent = new AtomicInteger();
            AtomicInteger renewals = new AtomicInteger();
            List<String> urls = new ArrayList<>();
            for (int node : List.of(0, 1)) {
                urls.add(it.proxy(node, exchange -> {
                    if (node == silent.get()) {
                        exchange.staySilent();
                    } else {
                        renewals.addAndGet(exchange.is("renew=") ? 1 : 0);
                        exchange.forward();
                    }
                }).url());
            }
            ClientDriver client = it.connect(String.join(",", urls));
            assertThat(client.run("lock", it.key("lock"), "15")).matches(FENCE);
            silent.set(1);
            await().atMost(TIMEOUT).until(() -> renewals.get() >= 2 || client.run("held").equals("false"));
            assertThat(client.run("held")).isEqualTo("true");
            assertThat(client.run("unlock")).isEqualTo("ok");
        });
    }

    /** Only JavaScript must lose the lock, but a slow machine may take it from the others too. */
    @Test
    void aBusyHolderKeepsItsLockOrReportsTheLoss() {
        inEachLanguage(it -> {
            ClientDriver client = it.connect();
            assertThat(client.run("lock", it.key("lock"), "6")).matches(FENCE);
            assertThat(client.run("busy", "7")).isEqualTo("ok");
            boolean isLocked = direct.get(it.key("lock")).isPresent();
            if (client.run("held").equals("true")) {
                assertThat(isLocked).isTrue();
            } else {
                assertThat(client.run("unlock")).contains(" /problems/lock-lost ", "was lost");
            }
        });
    }

    /** The retry gets the response of the first attempt, although that lease has ended. */
    @Test
    void aLockIsAcquiredAgainIfItExpiresBeforeTheRetry() {
        inEachLanguage(it -> {
            String key = it.key("lock");
            AtomicInteger attempts = new AtomicInteger();
            ClientDriver client = it.connect(it.proxy(0, exchange -> {
                if (attempts.incrementAndGet() == 1) {
                    exchange.deliver();
                    direct.delete(key);
                    exchange.staySilent();
                } else {
                    exchange.forward();
                }
            }).url());
            assertThat(client.run("lock", key, "15")).matches(FENCE);
            assertThat(direct.get(key)).isPresent();
        });
    }

    @Test
    void anInterruptedAcquisitionReleasesWhatTheNodeHasGrantedWithAnIdempotencyKey() {
        inEachLanguage(it -> {
            CountDownLatch granted = new CountDownLatch(1);
            FaultyProxy proxy = it.proxy(0, exchange -> {
                if (exchange.is("lease") && exchange.deliver() == 200) {
                    granted.countDown();
                    exchange.staySilent();
                } else if (!exchange.header("Idempotency-Key").isEmpty()) {
                    exchange.forward();
                }
            });
            ClientDriver client = it.connect(proxy.url());
            client.send("lock-until-interrupt", it.key("lock"));
            await().atMost(TIMEOUT).until(() -> granted.getCount() == 0);
            assertThat(client.run("now")).isEqualTo("interrupted");
            await().atMost(TIMEOUT).until(() -> direct.get(it.key("lock")).isEmpty());
        });
    }

    @Test
    void anInterruptedWaiterReleasesALaterGrantIfAProxyHidesItsDisconnection() {
        inEachLanguage(it -> {
            CompletableFuture<FaultyProxy.Exchange> waiting = new CompletableFuture<>();
            CompletableFuture<Integer> granted = new CompletableFuture<>();
            AtomicInteger releases = new AtomicInteger();
            ClientDriver client = it.connect(it.proxy(0, exchange -> {
                if (exchange.is("wait=")) {
                    waiting.complete(exchange);
                    exchange.staySilent();
                } else if (releases.incrementAndGet() == 1) {
                    exchange.respond(200, "text/plain", "");
                    granted.complete(waiting.join().deliver());
                } else if (granted.join() == 200) {
                    exchange.forward();
                }
            }).url());
            client.send("lock-until-interrupt", it.key("lock"));
            await().atMost(TIMEOUT).until(waiting::isDone);
            assertThat(client.run("now")).isEqualTo("interrupted");
            assertThat(granted).succeedsWithin(TIMEOUT).isEqualTo(200);
            await().atMost(TIMEOUT).until(() -> direct.get(it.key("lock")).isEmpty());
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {423, 503})
    void aWaiterTakesItsTicketToTheNextNode(int status) {
        inEachLanguage(it -> {
            FaultyProxy stopping = it.proxy(0, exchange -> exchange.respond(
                    exchange.is("wait=") && exchange.header("Kadmos-Ticket").isEmpty() ? status : 503, WITH_TICKET,
                    ""));
            List<String> requests = new CopyOnWriteArrayList<>();
            FaultyProxy next = it.proxy(1, exchange -> {
                requests.add(exchange.is("lease") && exchange.is("wait=") ? exchange.header("Kadmos-Ticket") : "other");
                exchange.forward();
            });
            ClientDriver client = it.connect(stopping.url() + "," + next.url());
            assertThat(client.run("lock", it.key("lock"), "3600")).matches(FENCE);
            assertThat(requests).containsOnly("7");
        });
    }

    @Test
    void aWaiterDoesNotSpinIfEveryResponseComesAtOnce() {
        inEachLanguage(it -> {
            AtomicInteger requests = new AtomicInteger();
            FaultyProxy proxy = it.proxy(0, exchange -> {
                requests.incrementAndGet();
                exchange.respond(423, WITH_TICKET, "holder");
            });
            assertThat(it.connect(proxy.url()).run("lock", it.key("lock"), "3600", "1")).isEqualTo("taken");
            assertThat(requests).hasValueLessThan(15);
        });
    }

    @Test
    void onlyALockWithAValueShowsOne() {
        underEachPolicy(PolicyKind::allowsChanges, it -> {
            ClientDriver client = it.connect();
            direct.put(it.key("a"), "{\"value\":\"no lock\"}");
            assertThat(client.run("lock", it.key("b"), "3600")).matches(FENCE);
            assertThat(direct.get(it.key("b")).orElseThrow().text()).matches("[0-9a-f-]+");
            assertThat(client.run("update-lock", "x")).startsWith(INVALID);
            String value = "\"é\\𝄞" + "\1".repeat(148) + "ab";
            assertThat(client.run("lock-with", it.key("c"), value + "x")).startsWith(INVALID);
            assertThat(client.run("lock-with", it.key("c"), value)).matches(FENCE);
            assertThat(client.run("lock-with", it.key("c"), value, "0")).isEqualTo("taken");
            assertThat(client.run("lock-values", it.key(""))).isEqualTo("none none " + value);
            assertThat(List.of(client.run("unlock"), client.run("unlock"))).containsOnly("ok");
        });
    }

    @Test
    void anUpdateOfALockOutlastsARenewalAndALostResponseButNotTheLease() {
        inEachLanguage(it -> {
            String key = it.key("lock");
            List<FaultyProxy.Exchange> requests = new CopyOnWriteArrayList<>();
            AtomicInteger patches = new AtomicInteger();
            ClientDriver client = it.connect(it.proxy(0, exchange -> {
                requests.add(exchange);
                int patch = exchange.is("PATCH") ? patches.incrementAndGet() : 0;
                if (patch == 1) {
                    requests.getFirst().replace("(?im)^Idempotency-Key:.*\r\n", "").deliver(); // another LOCK renews
                } else if (exchange.body().contains("too-late")) {
                    direct.delete(key);
                }
                exchange.forwardUpTo(patch == 2 ? 1 : Long.MAX_VALUE);
            }).url());
            assertThat(client.run("lock-with", key, "a")).matches(FENCE);
            String type = direct.get(key).orElseThrow().contentType();
            assertThat(client.run("update-lock", "b")).isEqualTo("ok");
            assertThat(client.run("lock-value", key)).isEqualTo("b");
            assertThat(direct.get(key).orElseThrow()).returns(type, Entry::contentType)
                    .matches(entry -> entry.expiresAt().isPresent());
            assertThat(client.run("update-lock", "too-late")).startsWith(LOST);
            assertThat(client.run("held")).isEqualTo("false");

            assertThat(client.run("lock-with", key, "c")).matches(FENCE);
            direct.delete(key);
            try (Lock _ = direct.lock(key, TIMEOUT, "successor")) {
                assertThat(client.run("update-lock", "d")).startsWith(LOST);
                assertThat(client.run("lock-value", key)).isEqualTo("successor");
            }
        });
    }
}
