package io.kadmos.suite.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

import io.kadmos.client.Entry;
import io.kadmos.client.Lock;
import io.kadmos.client.Operation;
import io.kadmos.client.WriteOption;
import io.kadmos.testing.DelayedCopies;
import io.kadmos.testing.FaultyProxy;

/** What every client must do. Each scenario runs in all three languages, through a {@link ClientDriver}. */
abstract class ClientScenarios extends ClientPrefixScenarios {

    private static final String CONFLICT = "error 412 /problems/precondition-failed false ";
    private static final String WRITE_ONCE = "error 409 /problems/write-once false ";

    @Test
    void storesTextAndBytesUnderConditions() {
        underEachPolicy(PolicyKind::allowsTtl, it -> {
            ClientDriver client = it.connect();
            String key = it.key("é%2F?#+&/𝄞");
            assertThat(client.run("get", key)).isEqualTo("absent");
            String etag = client.run("create", key, "Müller");
            assertThat(direct.get(key).orElseThrow()).returns("Müller", Entry::text).returns(etag, Entry::etag);
            assertThat(client.run("create", key, "x")).startsWith(CONFLICT);
            assertThat(client.run("put", key, "Gödel", etag)).matches(ETAG);
            assertThat(client.run("put", key, "x", etag)).startsWith(CONFLICT);
            assertThat(client.run("delete", key, etag)).startsWith(CONFLICT);
            assertThat(client.run("get", key)).isEqualTo("Gödel");

            String large = "00ff80".repeat(400_000);
            assertThat(client.run("put-hex", key, large, "image/png")).matches(ETAG);
            assertThat(client.run("get-hex", key).equals(large)).isTrue();
            assertThat(direct.get(key).orElseThrow()).returns("image/png", Entry::contentType)
                    .matches(entry -> entry.expiresAt().isPresent());
            assertThat(client.run("get", key)).startsWith("error 0 ").contains("UTF-8");
            assertThat(client.run("delete", key)).isEqualTo("ok");
            assertThat(direct.get(key)).isEmpty();
            assertThat(client.run("put", it.key("../x"), "x")).startsWith("error ").contains(" false ");
        });
    }

    @Test
    void refusesAnEmptyConditionTtlGuardOrPrefix() {
        inEachLanguage(it -> {
            ClientDriver client = it.connect();
            String key = it.key("k");
            assertThat(client.run("put-unchanged", key, "1")).matches(ETAG);
            String etag = client.run("put-unchanged", key, "2");
            assertThat(client.run("accepted-empty-options", key)).isEqualTo("none");
            assertThat(direct.get(key).orElseThrow().etag()).isEqualTo(etag);
        });
    }

    @Test
    void storesTheSameBytesAgainAndChangesAKeyUnlessItIsWriteOnce() {
        underEachPolicy(_ -> true, it -> {
            ClientDriver client = it.connect();
            String key = it.key("k");
            String first = client.run("put", key, "1");
            String second = client.run("put", key, "1");
            assertThat(List.of(first, second)).allMatch(etag -> etag.matches(ETAG));
            assertThat(client.run("append", key, "2"))
                    .startsWith(it.policy().allowsChanges() ? "12" : WRITE_ONCE);
            if (it.policy().allowsChanges()) {
                assertThat(second).isNotEqualTo(first);
                assertThat(client.run("move", key, it.key("moved"))).isEqualTo("12");
            } else {
                assertThat(second).isEqualTo(first);
                assertThat(client.run("put", key, "2")).startsWith(WRITE_ONCE);
                assertThat(client.run("add", key, "1")).startsWith(WRITE_ONCE);
                assertThat(client.run("lock", it.key("lock"), "3600")).startsWith(WRITE_ONCE);
                assertThat(client.run("list", it.key(""))).isEqualTo("1");
            }
            assertThat(client.run("mirror", it.key(""))).isEqualTo("1");
            assertThat(client.run("close-mirror")).isEqualTo("ok");
            assertThat(client.run("delete", key)).isEqualTo("ok");
            assertThat(client.run("get", key)).isEqualTo("absent");
        });
    }

    @Test
    void anAbandonedAttemptChangesNothingAfterItsCallHasSucceeded() {
        inEachLanguage(it -> {
            DelayedCopies copies = new DelayedCopies();
            ClientDriver client = it.connect(it.proxy(0, copies).url());
            for (String command : List.of("put @a 1", "create @b 1", "add @c 1", "append @d 1", "append @d 2",
                    "transact @e 1 @none", "move @e @f", "delete @g", "lock-with @lock 1", "update-lock 2", "unlock")) {
                assertThat(client.run(command.replace("@", it.key("")))).as(command).doesNotStartWith("error");
            }
            direct.keys(it.key("")).forEach(direct::delete);
            direct.put(it.key("g"), "later");

            copies.deliver();

            assertThat(direct.keys(it.key(""))).containsExactly(it.key("g"));
        });
    }

    @Test
    void countsExactlyBeyondThePrecisionOfADouble() {
        underEachPolicy(PolicyKind::allowsTtl, it -> {
            ClientDriver client = it.connect();
            assertThat(client.run("add", it.key("n"), "9007199254740993")).isEqualTo("9007199254740993");
            assertThat(client.run("add", it.key("n"), "-2")).isEqualTo("9007199254740991");
            assertThat(direct.get(it.key("n")).orElseThrow().expiresAt()).isPresent();
        });
    }

    @Test
    void listsPagesBetweenBoundsWithValuesOfAnySize() {
        underEachPolicy(PolicyKind::allowsChanges, it -> {
            List<String> keys = IntStream.range(100, 220).mapToObj(i -> it.key("" + i)).toList();
            assertThat(direct.batch(keys.stream().map(key -> Operation.put(key, "v")).toList()))
                    .allMatch(result -> result.failure().isEmpty());
            direct.put(it.key("101"), "x".repeat(70_000));
            ClientDriver client = it.connect();
            assertThat(client.run("keys", it.key(""), it.key("100"), it.key("219")))
                    .isEqualTo(String.join(" ", keys.subList(1, 119)));
            assertThat(client.run("list", it.key(""), "-", it.key("103"))).isEqualTo("v " + "x".repeat(70_000) + " v");
        });
    }

    @Test
    void anUpdateKeepsTheMetadataAndStoresOnlyAValue() {
        underEachPolicy(PolicyKind::allowsTtl, it -> {
            ClientDriver client = it.connect();
            String key = it.key("k");
            assertThat(client.run("append", key, "Mü")).isEqualTo("Mü");
            direct.put(key, "Mü", WriteOption.ttl(Duration.ofHours(1)), WriteOption.contentType("text/csv"));
            Entry before = direct.get(key).orElseThrow();
            assertThat(client.run("append", key, "ller")).isEqualTo("Müller");
            assertThat(client.run("return-nothing", key)).startsWith("error 0 /client/invalid-argument false ");
            assertThat(client.run("append-hex", key, "ff")).isEqualTo("4dc3bc6c6c6572ff");
            assertThat(client.run("append", key, "x")).startsWith("error 0 ").contains("UTF-8");
            assertThat(client.run("get-hex", key)).isEqualTo("4dc3bc6c6c6572ff");
            assertThat(direct.get(key).orElseThrow()).returns("text/csv", Entry::contentType)
                    .returns(before.expiresAt(), Entry::expiresAt);
        });
    }

    @Test
    void anUpdateOfSeveralKeysStartsAgainIfOneHasChanged() {
        inEachLanguage(it -> {
            direct.put(it.key("a"), "1");
            direct.put(it.key("b"), "0", WriteOption.ttl(Duration.ofHours(1)), WriteOption.contentType("text/csv"));
            Entry before = direct.get(it.key("b")).orElseThrow();
            AtomicBoolean isFirst = new AtomicBoolean(true);
            FaultyProxy proxy = it.proxy(0, exchange -> {
                if (exchange.body().contains("\"put\"") && isFirst.getAndSet(false)) {
                    direct.put(it.key("a"), "2");
                }
                exchange.forward();
            });
            assertThat(it.connect(proxy.url()).run("move", it.key("a"), it.key("b"))).isEqualTo("02");
            assertThat(direct.get(it.key("a"))).isEmpty();
            assertThat(direct.get(it.key("b")).orElseThrow()).returns("02", Entry::text)
                    .returns("text/csv", Entry::contentType).returns(before.expiresAt(), Entry::expiresAt);
        });
    }

    @Test
    void aTransactionWritesOnlyIfItsCheckAndItsGuardHold() {
        underEachPolicy(PolicyKind::allowsChanges, it -> {
            ClientDriver client = it.connect();
            assertThat(client.run("transact", it.key("a"), "1", it.key("none"))).isEqualTo("1 absent");
            assertThat(client.run("lock", it.key("lock"), "3600")).matches(FENCE);
            assertThat(client.run("transact", it.key("b"), "2", it.key("a"))).startsWith(CONFLICT);
            assertThat(client.run("transact", it.key("a"), "3", it.key("none"))).isEqualTo("3 absent");

            direct.delete(it.key("lock"));
            try (Lock successor = direct.lock(it.key("lock"), TIMEOUT)) {
                assertThat(client.run("transact", it.key("a"), "4", it.key("none"))).startsWith(LOST);
                assertThat(client.run("held")).isEqualTo("false");
                assertThat(client.run("move", it.key("a"), it.key("b"))).startsWith(LOST);
                assertThat(client.run("unlock")).contains(" /problems/lock-lost ");
                assertThat(successor.isHeld()).isTrue();
            }
            assertThat(client.run("list", it.key(""))).isEqualTo("3");
        });
    }

    @Test
    void aWriteIsAppliedOnceAndItsErrorSaysWhetherTheOutcomeIsUnknown() {
        inEachLanguage(it -> {
            AtomicInteger attempts = new AtomicInteger();
            FaultyProxy proxy = it.proxy(0, exchange -> {
                switch (attempts.incrementAndGet()) {
                    case 1 -> exchange.deliver();
                    case 2 -> exchange.forwardUpTo(40);
                    case 3 -> exchange.respond(502, "text/html", "Bad Gateway");
                    default -> exchange.forward();
                }
            });
            ClientDriver client = it.connect(proxy.url());
            assertThat(client.run("add", it.key("n"), "1")).isEqualTo("1");

            attempts.set(0);
            proxy.use(exchange -> exchange.respond(attempts.incrementAndGet() == 1 ? 504 : 403, "text/html", "no"));
            assertThat(client.run("put", it.key("n"), "2")).matches("error 403 - true .*");
            assertThat(client.run("put", it.key("n"), "2")).matches("error 403 - false .*");
            proxy.use(exchange -> exchange.respond(exchange.is("GET") ? 404 : 200, "text/html", "another server"));
            assertThat(client.run("get", it.key("n"))).startsWith("error 404 ");
            assertThat(client.run("put", it.key("n"), "2")).startsWith("error 0 ");
        });
    }

    @Test
    void aCallEndsAfterItsStatedTimeIfTheNodeIsSilent() {
        inEachLanguage(it -> {
            FaultyProxy proxy = it.proxy(0, FaultyProxy.Exchange::staySilent);
            ClientDriver hasty = it.connect(Map.of("KADMOS_URL", proxy.url(), "RETRY_FOR", "2"));
            ClientDriver waiting = it.connect(proxy.url());
            hasty.send("put", it.key("k"), "1");
            waiting.send("lock", it.key("lock"), "3600", "1");
            assertThat(hasty.result()).matches("error 0 \\S+ true .*" + proxy.url() + ".*");
            assertThat(waiting.result()).startsWith("error 0 ").contains(proxy.url());
        });
    }

    @Test
    void aRejectedCertificateOrTokenFailsAtOnceAndNamesItsVariable() {
        inEachLanguage(it -> {
            for (String variable : List.of("KADMOS_CA_FILE", "KADMOS_TOKEN")) {
                ClientDriver client = it.connect(Map.of(variable, ""));
                for (String command : List.of("get k", "put k v", "lock k 15", "mirror k", "snapshots k")) {
                    assertThat(client.run(command)).matches("error \\d+ \\S+ false .*" + variable + ".*");
                }
            }
        });
    }

    @Test
    void aUrlThatEndsInKvIsReportedOnce() {
        inEachLanguage(it -> {
            String url = it.proxy(0, FaultyProxy.Exchange::forward).url() + "/kv";
            ClientDriver client = it.connect(url);
            List<String> results = List.of(client.run("get", it.key("k")), client.run("get", it.key("k")));
            if (it.isJava()) {
                assertThat(results).allMatch(result -> result.contains("must end before /kv"));
            } else {
                assertThat(results).containsOnly("absent");
                assertThat(clients.errors()).containsOnlyOnce("adds /kv/KEY to " + url);
            }
        });
    }

    @Test
    void aPrintedEntryShowsOnlyTheSizeOfItsValue() {
        inEachLanguage(it -> {
            direct.put(it.key("short"), "hello");
            ClientDriver client = it.connect();
            assertThat(client.run("print", it.key("short"))).contains("5 bytes").doesNotContain("hello");
        });
    }

    /** The mirror requests a large value only after it has handled the earlier events. */
    @Test
    void aMirrorSkipsToTheLatestStateAndCanBeClosedWhileItWaits() {
        inEachLanguage(it -> {
            List<FaultyProxy.Exchange> requests = new CopyOnWriteArrayList<>();
            ClientDriver client = it.connect(it.proxy(0, exchange -> {
                requests.add(exchange);
                exchange.forward();
            }).url());
            assertThat(client.run("mirror", it.key(""))).isEqualTo("0");
            IntStream.range(0, 10).forEach(i -> direct.put(it.key("large"), "outdated " + i));
            for (String key : List.of(it.key("large"), it.key("later"))) {
                direct.put(key, "x".repeat(70_000));
                await().atMost(TIMEOUT).until(() -> requests.stream().anyMatch(request -> request.is(key)));
            }
            assertThat(client.run("next", it.key("large")).length()).isEqualTo(70_000);
            assertThat(client.run("close-mirror")).isEqualTo("ok");
            assertThat(client.run("get", it.key("none"))).isEqualTo("absent");
        });
    }

    @Test
    void aMirrorOmitsAHugeValueAndFollowsTheOtherKeys() {
        direct.put("huge/large", "small at first");
        direct.put("huge/other", "1");
        inEachLanguage(it -> {
            ClientDriver client = it.connect();
            assertThat(client.run("mirror", "huge/")).isEqualTo("2");
            it.meet(() -> {
                direct.put("huge/large", new byte[65 << 20]);
                direct.put("huge/other", "2");
            });
            assertThat(client.run("await", "huge/large", "omitted")).isEqualTo("omitted");
            it.meet(() -> direct.put("huge/other", "3"));
            assertThat(client.run("await", "huge/other", "3")).isEqualTo("3");
            assertThat(client.run("peek", "huge/large")).isEqualTo("omitted");
            it.meet(() -> direct.delete("huge/large"));
            assertThat(client.run("await", "huge/large", "absent")).isEqualTo("absent");
        });
    }
}
