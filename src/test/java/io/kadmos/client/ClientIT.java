package io.kadmos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.testing.FaultyProxy.Exchange;

/** Reads, writes, updates and batches. */
final class ClientIT extends ClientScenario {

    @ParameterizedTest
    @ValueSource(strings = {"k/a b+c", "k/100%?x=1#y&z", "k/grüße/😀", "k//a/", "k;v\\w"})
    void storesListsAndDeletesAnyKey(String key) {
        String etag = other.put(key, key, WriteOption.ttl(HOUR), WriteOption.contentType("text/csv"));
        for (Entry entry : List.of(other.get(key).orElseThrow(), other.list(key).findFirst().orElseThrow(),
                other.batch(List.of(Operation.get(key))).getFirst().entry().orElseThrow())) {
            assertThat(List.of(entry.key(), entry.text(), entry.etag(), entry.contentType()))
                    .containsExactly(key, key, etag, "text/csv");
            assertThat(entry.expiresAt()).isPresent();
        }
        other.delete(key, WriteOption.ifMatch(etag));
        assertThat(other.get(key)).isEmpty();
    }

    @Test
    void rejectsInvalidArgumentsWithoutARequest() {
        AtomicInteger requests = new AtomicInteger();
        proxy.use(_ -> requests.incrementAndGet());
        assertThatIllegalArgumentException().isThrownBy(() -> KadmosClient.connect("host:8080"));
        assertThat(List.<ThrowingCallable>of(() -> client.get(""), () -> client.put("half\ud83d", "v"),
                () -> client.put("k", "half\ud83d"), () -> client.lock("k", Duration.ofMillis(999)),
                () -> client.put("k", "v", WriteOption.ttl(HOUR), WriteOption.ttl(HOUR))))
                .allSatisfy(call -> assertThat(failureOf(call).type()).isEqualTo("/client/invalid-argument"));
        assertThat(failureOf(() -> client.delete("a/../b"))).hasMessageContaining("segment");
        assertThat(requests).hasValue(0);
    }

    @Test
    void doesNotTakeAnotherServersNotFoundForAnAbsentKey() {
        proxy.use(exchange -> exchange.respond(404, "text/html", "no"));
        assertThat(failureOf(() -> client.get("k"))).hasMessageContaining("a Kadmos node");
    }

    @Test
    void aRetriedPutDoesNotOverwriteANewerValue() {
        once("PUT", exchange -> {
            exchange.deliver();
            other.put("retried", "newer");
        });
        client.put("retried", "older");
        assertThat(text("retried")).isEqualTo("newer");
    }

    @Test
    void aRejectionIsUnknownOnlyIfAnEarlierAttemptMayBeApplied() {
        String etag = other.put("rejected", "1");
        other.put("rejected", "2");
        assertThat(failureOf(() -> client.put("rejected", "3", WriteOption.ifAbsent())))
                .returns(412, KadmosException::status).returns(false, KadmosException::isOutcomeUnknown);
        once("PUT", Exchange::hangUp);
        assertThat(failureOf(() -> client.put("rejected", "3", WriteOption.ifMatch(etag))).isOutcomeUnknown())
                .isFalse();
        once("PUT", Exchange::hangUp);
        assertThat(failureOf(() -> client.put("rejected", "3", WriteOption.ifAbsent())).isOutcomeUnknown()).isTrue();
        once("PUT", _ -> proxy.use(exchange -> exchange.respond(401, "text/html", "")));
        assertThat(failureOf(() -> client.put("rejected", "3"))).returns(401, KadmosException::status)
                .returns(true, KadmosException::isOutcomeUnknown);
    }

    @Test
    void doesNotRepeatAWriteThatNodesMayHaveForgotten() {
        AtomicInteger requests = new AtomicInteger();
        proxy.use(_ -> jump = Duration.ofMinutes(10L * requests.incrementAndGet()));
        assertThat(failureOf(() -> client.put("forgotten", "v")).isOutcomeUnknown()).isTrue();
        assertThat(requests).hasValue(1);
    }

    @Test
    void anInterruptEndsAWriteAsUnknown() {
        Thread caller = Thread.currentThread();
        proxy.use(exchange -> {
            caller.interrupt();
            exchange.staySilent();
        });
        KadmosException failure = failureOf(() -> client.put("interrupted", "v"));
        assertThat(Thread.interrupted()).isTrue();
        assertThat(failure.isOutcomeUnknown()).isTrue();
    }

    @Test
    void anAdditionWhoseResponseIsLostIsAppliedOnce() {
        assertThat(client.add("counter", -5, HOUR)).hasValue(-5);
        once("add", Exchange::deliver);
        assertThat(client.add("counter", 7)).hasValue(2);
        once("add", exchange -> {
            exchange.deliver();
            other.add("counter", 10);
        });
        assertThat(client.add("counter", 1)).isEmpty();
        assertThat(text("counter")).isEqualTo("13");
        assertThat(other.get("counter").orElseThrow().expiresAt()).isPresent();
    }

    /** In UTF-16, the emoji would sort before the bound. */
    @Test
    void listsBetweenBoundsInSeveralPages() {
        List.of("a", "b", "c", "d", "\uff5e", "😀").forEach(name -> other.put("range/" + name, name));
        proxy.use(exchange -> exchange.replace("before=", "limit=2&before=").forward());
        KeyRange range = KeyRange.prefix("range/").after("range/a").before("range/\uff5e");
        assertThat(client.keys(range)).containsExactly("range/b", "range/c", "range/d");
        assertThat(client.list(range).map(Entry::text)).containsExactly("b", "c", "d");
        assertThat(failureOf(() -> range.before("")).type()).isEqualTo("/client/invalid-argument");
    }

    @Test
    void anUpdateKeepsTheExpiryAndTheContentType() {
        other.put("session", "1", WriteOption.ttl(HOUR), WriteOption.contentType("application/json"));
        Entry before = other.get("session").orElseThrow();
        assertThat(client.update("session", ClientIT::increment)).isEqualTo("2");
        assertThat(other.get("session").orElseThrow()).returns("2", Entry::text)
                .returns(before.expiresAt(), Entry::expiresAt).returns("application/json", Entry::contentType);
    }

    @Test
    void anUpdateOfTextLeavesBinaryDataAlone() {
        other.put("binary", new byte[]{-1});
        assertThat(failureOf(() -> client.update("binary", Optional::orElseThrow))).hasMessageContaining("UTF-8");
        assertThat(client.updateBytes("binary", old -> Arrays.copyOf(old.orElseThrow(), 2))).containsExactly(-1, 0);
    }

    @Test
    void concurrentUpdatesCountExactly() {
        try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
            assertThat(IntStream.range(0, 40)
                    .mapToObj(_ -> CompletableFuture.supplyAsync(() -> other.update("n", ClientIT::increment), threads))
                    .toList()).map(CompletableFuture::join).doesNotHaveDuplicates();
        }
        assertThat(text("n")).isEqualTo("40");
    }

    @Test
    void anUpdateWhoseResponseIsLostIsAppliedOnce() {
        other.put("lost", "0");
        once("PUT", exchange -> {
            exchange.deliver();
            IntStream.range(0, 10).forEach(_ -> other.update("lost", ClientIT::increment));
        });
        assertThat(client.update("lost", ClientIT::increment)).isEqualTo("1");
        assertThat(text("lost")).isEqualTo("11");
    }

    @Test
    void aDelayedCreationIsNotAppliedAfterItsUpdate() throws IOException {
        AtomicReference<Exchange> delayed = new AtomicReference<>();
        once("PUT", exchange -> {
            delayed.set(exchange);
            other.put("delayed", "10");
        });
        assertThat(client.update("delayed", ClientIT::increment)).isEqualTo("11");
        other.delete("delayed");
        delayed.getPlain().deliver();
        assertThat(other.get("delayed")).isEmpty();
    }

    @Test
    void anUpdateReturnsItsDelayedCreationIfThatWasApplied() {
        once("PUT", creation -> {
            other.put("overtaken", "10");
            once("ttl=keep", replacement -> {
                other.delete("overtaken");
                creation.deliver();
                replacement.forward();
            });
        });
        assertThat(client.update("overtaken", ClientIT::increment)).isEqualTo("1");
        assertThat(text("overtaken")).isEqualTo("1");
    }

    /** The process is suspended during a retry, and the node has forgotten the first attempt by then. */
    @Test
    void anUpdateDoesNotStartAgainAfterALateConflict() {
        other.put("late", "0");
        once("PUT", first -> {
            first.deliver();
            once("PUT", retry -> {
                jump = Duration.ofMinutes(11);
                retry.replace("(?i)Idempotency-Key: ", "$0x").forward();
                proxy.use(later -> later.replace("(?i)Idempotency-Key: ", "$0y").forward());
            });
        });
        assertThat(failureOf(() -> client.update("late", ClientIT::increment)).isOutcomeUnknown()).isTrue();
        assertThat(text("late")).isEqualTo("1");
    }

    @Test
    void largeValuesSurviveBrokenConnections() throws IOException {
        byte[] value = new byte[3_000_000];
        new SplittableRandom(1).nextBytes(value);
        once("PUT", Exchange::hangUp);
        client.upload("large", () -> new ByteArrayInputStream(value));
        once("GET", exchange -> exchange.forwardUpTo(1_000_000));
        ByteArrayOutputStream copy = new ByteArrayOutputStream();
        assertThat(client.download("large", copy)).isTrue();
        assertThat(Arrays.equals(copy.toByteArray(), value)).isTrue();
        assertThat(client.batch(List.of(Operation.get("large"))).getFirst().entry().orElseThrow().bytes().length)
                .isEqualTo(value.length);
        assertThat(client.download("large/absent", copy)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"same", "wrapped"})
    void aRetriedUploadFailsIfItsSourceReturnsAUsedStream(String kind) {
        InputStream used = new ByteArrayInputStream(new byte[100_000]);
        once("PUT", Exchange::hangUp);
        assertThat(failureOf(
                () -> client.upload("used/" + kind, () -> kind.equals("same") ? used : new BufferedInputStream(used))))
                .hasMessageContaining("new stream").returns(true, KadmosException::isOutcomeUnknown);
        assertThat(other.get("used/" + kind)).isEmpty();
    }

    /** The rest of the stream begins with the same bytes, and is longer than the part that was sent. */
    @Test
    void aRetriedUploadFailsIfItsSourceReturnsAPartlyUsedStream() throws IOException {
        InputStream used = new ByteArrayInputStream(new byte[40 << 20]);
        try (ServerSocket breaking = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                KadmosClient two = KadmosClient.connect("http://127.0.0.1:" + breaking.getLocalPort(), proxy.url())) {
            CompletableFuture<byte[]> begun = CompletableFuture.supplyAsync(() -> {
                try (Socket socket = breaking.accept()) {
                    socket.getOutputStream().write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                    return socket.getInputStream().readNBytes(50_000);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }, task -> Thread.ofPlatform().daemon().start(task));
            assertThat(failureOf(() -> two.upload("used/partly", () -> used))).hasMessageContaining("new stream");
            assertThat(begun.join()).hasSize(50_000);
        }
        assertThat(other.get("used/partly")).isEmpty();
    }

    @Test
    void aRetriedUploadAcceptsAStreamThatIsRewoundOrUnread() throws IOException {
        ByteArrayInputStream stream = new ByteArrayInputStream(new byte[100_000]);
        KadmosClient.Source rewinding = () -> {
            stream.reset();
            return stream;
        };
        once("PUT", Exchange::hangUp);
        client.upload("rewound", rewinding);
        assertThat(other.get("rewound").orElseThrow().bytes().length).isEqualTo(100_000);

        stream.reset();
        proxy.close();
        try (KadmosClient two = KadmosClient.connect(proxy.url(),
                "http://127.0.0.1:" + gateway.port("local.server.port"))) {
            two.upload("unread", () -> stream);
        }
        assertThat(other.get("unread").orElseThrow().bytes().length).isEqualTo(100_000);
    }

    @Test
    void aFailingStreamOfTheApplicationIsNotRetried() throws IOException {
        InputStream closed = InputStream.nullInputStream();
        closed.close();
        assertThat(failureOf(() -> other.upload("truncated",
                () -> new SequenceInputStream(new ByteArrayInputStream(new byte[100_000]), closed))))
                .hasMessageContaining("cannot read").returns(false, KadmosException::isOutcomeUnknown);
        assertThat(other.get("truncated")).isEmpty();

        OutputStream full = OutputStream.nullOutputStream();
        full.close();
        other.put("truncated", "v");
        assertThatThrownBy(() -> other.download("truncated", full)).isInstanceOf(IOException.class);
    }

    /** The node allows fewer operations than the client sends. */
    @Test
    void aBrokenBatchIsCompletedOnceAndListedInPages() {
        List<String> keys = IntStream.range(100, 250).mapToObj(i -> "batch/" + i).toList();
        once("POST", exchange -> exchange.forwardUpTo(2000));
        assertThat(client.batch(keys.stream().map(key -> Operation.put(key, key, WriteOption.ifAbsent())).toList()))
                .hasSize(keys.size()).allMatch(result -> result.etag().isPresent());
        assertThat(client.keys("batch/")).containsExactlyElementsOf(keys);
        assertThat(client.list("batch/").map(Entry::text)).containsExactlyElementsOf(keys);
    }

    @Test
    void aRetryInABatchKeepsTheOrderOfOneKey() {
        once("POST", exchange -> exchange.respond(200, "application/x-ndjson",
                "{\"status\":503,\"outcome\":\"not-applied\"}\n" + "{\"status\":204}\n".repeat(3)));
        List<Operation.Result> results = client.batch(List.of(Operation.put("order", "1"), Operation.put("order", "2"),
                Operation.put("order", "3", WriteOption.ifAbsent()), Operation.get("order/absent")));
        assertThat(text("order")).isEqualTo("2");
        assertThat(failureOf(results.get(2)::etag)).returns(412, KadmosException::status)
                .returns(false, KadmosException::isOutcomeUnknown);
        assertThat(results.get(3).entry()).isEmpty();
    }

    @Test
    void aFailedBatchSaysWhichWritesAreUnknown() {
        proxy.use(Exchange::hangUp);
        try (KadmosClient impatient = KadmosClient.builder(proxy.url()).retryFor(Duration.ZERO).build()) {
            assertThat(impatient.batch(List.of(Operation.put("a", "1"), Operation.get("b"), Operation.delete("a"))))
                    .map(result -> result.failure().orElseThrow().isOutcomeUnknown())
                    .containsExactly(true, false, false);
        }
    }

    private static String increment(Optional<String> old) {
        return Integer.toString(Integer.parseInt(old.orElse("0")) + 1);
    }

    private String text(String key) {
        return other.get(key).orElseThrow().text();
    }
}
