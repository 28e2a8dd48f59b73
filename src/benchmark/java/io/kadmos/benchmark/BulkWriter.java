package io.kadmos.benchmark;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.SlotSpace;

/** Fills a cluster, and repeats the requests that it rejects. */
record BulkWriter(List<Integer> ports, int clients) {

    private static final int CLIENTS = 6;
    private static final int LINES = 500;
    private static final int ETCD_PUTS = 128;
    private static final int ATTEMPTS = 20;
    private static final int VALUE_BYTES = 100;
    private static final int FIRST_ERROR = 300;

    BulkWriter(List<Integer> ports) {
        this(ports, CLIENTS);
    }

    /** Writes small values. */
    void put(int count, IntFunction<String> keys) throws InterruptedException {
        batches(count, i -> line(keys.apply(i), i));
    }

    /** Writes a range of the keys of {@link Session} slot by slot, as a restore does, which saves compaction work. */
    void putBySlot(int from, int to) throws InterruptedException {
        int[] keys = IntStream.range(from, to)
                .mapToLong(i -> (long) SlotSpace.DEFAULT.slotOf(Key.of(Session.name(i)).id()).index() * to + i)
                .sorted().mapToInt(position -> (int) (position % to)).toArray();
        batches(keys.length, i -> line(Session.name(keys[i]), keys[i]));
    }

    /** Writes the small values of {@link Session} to etcd, in transactions of the largest size that it allows. */
    void putIntoEtcd(LoadOptions options) throws InterruptedException {
        send(Math.ceilDiv(options.keys(), ETCD_PUTS), batch -> new Store.Request("POST", "/v3/kv/txn", IntStream
                .range(batch * ETCD_PUTS, Math.min(options.keys(), (batch + 1) * ETCD_PUTS))
                .mapToObj(key -> Store.ETCD.put(Session.name(key), Session.value(key, options)).body())
                .map(put -> "{\"requestPut\":" + new String(put, StandardCharsets.US_ASCII) + "}")
                .collect(Collectors.joining(",", "{\"success\":[", "]}")).getBytes(StandardCharsets.US_ASCII)));
    }

    private static String line(String key, int value) {
        return "{\"put\":\"" + key + "\",\"text\":\""
                + new String(Session.value(value, VALUE_BYTES), StandardCharsets.US_ASCII) + "\"}\n";
    }

    void delete(int count, IntFunction<String> keys) throws InterruptedException {
        batches(count, i -> "{\"delete\":\"" + keys.apply(i) + "\"}\n");
    }

    /** Writes incompressible values. */
    void upload(int count, IntFunction<String> keys, int bytes) throws InterruptedException {
        byte[] value = new byte[bytes];
        new SplittableRandom().nextBytes(value);
        send(count, i -> Store.KADMOS.put(keys.apply(i), value));
    }

    private void batches(int count, IntFunction<String> lines) throws InterruptedException {
        send(Math.ceilDiv(count, LINES), batch -> new Store.Request("POST", "/kv/",
                IntStream.range(batch * LINES, Math.min(count, (batch + 1) * LINES)).mapToObj(lines)
                        .collect(Collectors.joining()).getBytes(StandardCharsets.US_ASCII)));
    }

    /** Sends numbered requests, each until it succeeds. */
    void send(int count, IntFunction<Store.Request> requests) throws InterruptedException {
        AtomicInteger next = new AtomicInteger();
        int repeated = Load.sideBySide(clients, each -> () -> {
            int repeats = 0;
            try (Client client = new Client(ports.get(each % ports.size()))) {
                for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
                    repeats += sendUntilAccepted(client, requests.apply(i));
                }
            }
            return repeats;
        }).stream().mapToInt(Integer::intValue).sum();
        System.out.println("  " + count + " requests, " + repeated + " repeated");
    }

    private static int sendUntilAccepted(Client client, Store.Request request) throws IOException {
        String failure = "";
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Client.Answer response = client.ask(request);
            failure = new String(response.body(), StandardCharsets.US_ASCII).lines()
                    .filter(line -> request.path().equals("/kv/") && !line.contains("\"status\":20")).findFirst()
                    .orElse("");
            if (response.status() < FIRST_ERROR && failure.isEmpty()) {
                return attempt;
            }
        }
        throw new IOException(request.method() + " " + request.path() + " fails: " + failure);
    }
}
