package io.kadmos.benchmark;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/** Issues one client's requests sequentially over its connection. Not thread-safe. */
final class Session implements AutoCloseable {

    static final int OPERATIONS_OF_A_BATCH = 100;

    /** With larger values, several concurrent batches would exceed a node's admission limit. */
    static final int MAX_BYTES_IN_A_LINE = 4 << 10;

    private static final int FIRST_FAILURE = 400;
    private static final int PRECONDITION_FAILED = 412;
    private static final int KEYS_OF_A_PAGE = 1_000;
    private static final int REQUESTS_OF_A_CHURN = 10;
    private static final byte[] NO_BODY = {};
    private static final String SUCCESS = "\"status\":20";

    private final Work work;
    private final LoadOptions options;
    private final Store store;
    private final Connection connection;
    private final Connection stream;
    private final String ownKey;
    private final Transactions transactions;
    /** The path of the key that this client created last. */
    private String created = "/kv/none";
    /** The last ETag of the hot key that this client saw. */
    private String entityTag = "";
    /** The last counter value that this client saw. */
    private long sum;
    /** Whether this client has printed why a batch failed. */
    private boolean hasTold;

    /**
     * @param sinceNanos the time from which the request's latency is measured
     */
    record Done(boolean isRight, long sinceNanos) {}

    Session(Work work, int client, List<Integer> ports, LoadOptions options) throws IOException {
        this.work = work;
        this.options = options;
        this.store = options.store();
        this.connection = store.connect(ports.get(client % ports.size()));
        this.stream = work == Work.FOLLOW ? new Client(ports.get((client + 1) % ports.size())) : connection;
        this.ownKey = "/kv/own-" + client;
        this.transactions = new Transactions(work, client, options);
        if (work == Work.FOLLOW) {
            ((Client) stream).follow(ownKey + "?follow");
        }
    }

    /** Sends the next request, which was due at {@code dueNanos}, and verifies the response. */
    Done next(SplittableRandom random, long dueNanos) throws IOException {
        return switch (work) {
            case GET, LOCAL, PUT, PUT_KEYED, PUT_NEW, MIX, YCSB_A, YCSB_A_PLAIN, YCSB_B, YCSB_C, ONE_GET ->
                new Done(isRight(random), dueNanos);
            case BATCH, BATCH_GET -> new Done(isBatchRight(random), dueNanos);
            case ADD, ADD_KEYED -> new Done(isSumRight(), dueNanos);
            case HOT -> new Done(isSwapped(), dueNanos);
            case TXN, TXN_KEYED, TXN_HOT -> new Done(transactions.commit((Client) connection, random), dueNanos);
            case TXN_GET -> new Done(transactions.read((Client) connection, eightKeys(random)), dueNanos);
            case EIGHT_GETS -> new Done(isBatchRight(eightKeys(random), Session::get), dueNanos);
            case OWN_LEASE, ONE_LEASE -> new Done(transactions.writeGuarded(kadmos(), random), dueNanos);
            case CHURN -> new Done(isChurnRight(random), dueNanos);
            case LIST -> new Done(isPageRight(random), dueNanos);
            case FOLLOW -> follow();
        };
    }

    /** Whether the node rejected the last request. */
    boolean wasRefused() {
        return connection.wasRefused();
    }

    /** The connection, for the workloads that only Kadmos supports. */
    private Client kadmos() {
        return (Client) connection;
    }

    private boolean isRight(SplittableRandom random) throws IOException {
        int key = work.drawKey(random, options.keys());
        if (work.drawsWrite(random)) {
            Store.Request put = store.put(work == Work.PUT_NEW ? "new-" + random.nextLong() : writtenName(key),
                    value(key, options));
            Client.Answer reply = work.isKeyed() && store.isKadmos()
                    ? kadmos().ask(put.method(), put.path(), Client.idempotencyKey(), put.body())
                    : connection.ask(put);
            return reply.status() < FIRST_FAILURE;
        }
        return store.holds(connection.ask(store.get(name(key) + work.query())), value(key, options));
    }

    /**
     * Keyed writes have their own keys, or plain writes would store their idempotency records. After a join, so have
     * plain writes, so that reads keep finding records from before the join.
     */
    private String writtenName(int key) {
        if (work == Work.PUT_KEYED) {
            return "keyed-" + key;
        }
        return options.setup().contains(Setup.JOIN) ? "plain-" + key : name(key);
    }

    /** Writes the keys, in one request if the store supports that. Returns whether all were written. */
    boolean write(int... keys) throws IOException {
        if (store.isKadmos() && options.valueBytes() <= MAX_BYTES_IN_A_LINE) {
            return isBatchRight(keys,
                    key -> "{\"put\":\"" + name(key) + "\",\"text\":\"" + text(value(key, options)) + "\"}\n");
        }
        boolean isWritten = true;
        for (int key : keys) {
            isWritten &= connection.ask(store.put(name(key), value(key, options))).status() < FIRST_FAILURE;
        }
        return isWritten;
    }

    private boolean isBatchRight(SplittableRandom random) throws IOException {
        int[] keys = random.ints(OPERATIONS_OF_A_BATCH, 0, options.keys()).toArray();
        return work == Work.BATCH ? write(keys) : isBatchRight(keys, Session::get);
    }

    private static String get(int key) {
        return "{\"get\":\"" + name(key) + "\"}\n";
    }

    private int[] eightKeys(SplittableRandom random) {
        return random.ints(0, options.keys()).distinct().limit(8).toArray();
    }

    private boolean isBatchRight(int[] keys, IntFunction<String> line) throws IOException {
        String lines = Arrays.stream(keys).mapToObj(line).collect(Collectors.joining());
        Client.Answer reply = kadmos().ask("POST", "/kv/", lines.getBytes(StandardCharsets.US_ASCII));
        boolean isRight = count(reply, SUCCESS) == keys.length;
        if (!isRight && !hasTold) {
            hasTold = true;
            System.out.println("a batch has failed: " + text(reply.body()).lines()
                    .filter(each -> !each.contains(SUCCESS)).findFirst().orElse("lines are missing"));
        }
        return isRight;
    }

    private boolean isSumRight() throws IOException {
        Client.Answer reply = work == Work.ADD_KEYED
                ? kadmos().ask("POST", "/kv/keyed-counter?add=1", Client.idempotencyKey(), NO_BODY)
                : kadmos().ask("POST", "/kv/counter?add=1", NO_BODY);
        long before = sum;
        if (reply.status() < FIRST_FAILURE && reply.body().length > 0) {
            sum = Long.parseLong(text(reply.body()).strip());
        }
        return sum > before;
    }

    /** Retries the compare-and-set until it succeeds. Each 412 response carries the ETag for the next attempt. */
    private boolean isSwapped() throws IOException {
        Client.Answer reply;
        do {
            String condition = entityTag.isEmpty() ? "If-None-Match: *" : "If-Match: " + entityTag;
            reply = kadmos().ask("PUT", "/kv/hot", condition + "\r\n", value(0, options));
            entityTag = reply.entityTag();
        } while (reply.status() == PRECONDITION_FAILED);
        return reply.status() < FIRST_FAILURE;
    }

    private boolean isChurnRight(SplittableRandom random) throws IOException {
        return switch (random.nextInt(REQUESTS_OF_A_CHURN)) {
            case 0 -> {
                created = ownKey + "-" + System.nanoTime();
                yield succeeds("PUT", created + "?ttl=30s", value(0, options));
            }
            case 1 -> succeeds("DELETE", created, NO_BODY);
            default -> isRight(random);
        };
    }

    private boolean succeeds(String method, String path, byte[] body) throws IOException {
        return kadmos().ask(method, path, body).status() < FIRST_FAILURE;
    }

    /** Lists a random page, because a repeated page would be served from caches. Only the last page may be short. */
    private boolean isPageRight(SplittableRandom random) throws IOException {
        Client.Answer page = kadmos().ask("GET",
                "/kv/?prefix=key-&limit=" + KEYS_OF_A_PAGE + "&after=" + name(random.nextInt(options.keys())), NO_BODY);
        return page.status() < FIRST_FAILURE
                && (count(page, "\"key\":") == KEYS_OF_A_PAGE || count(page, "\"next\":") == 0);
    }

    static int count(Client.Answer reply, String part) {
        String text = text(reply.body());
        int count = 0;
        for (int at = text.indexOf(part); at >= 0; at = text.indexOf(part, at + 1)) {
            count++;
        }
        return count;
    }

    private Done follow() throws IOException {
        Client.Answer reply = kadmos().ask("PUT", ownKey, value(0, options));
        long answeredNanos = System.nanoTime();
        ((Client) stream).awaitEvent("event: put");
        return new Done(reply.status() < FIRST_FAILURE, answeredNanos);
    }

    static String name(int key) {
        return "key-" + key;
    }

    /**
     * A distinct value for each key, so that a mismatched response is detected. The bytes are random so that a store
     * cannot compress them.
     */
    static byte[] value(int key, LoadOptions options) {
        return value(key, options.valueBytes());
    }

    static byte[] value(int key, int length) {
        byte[] value = new byte[length];
        new SplittableRandom(key).nextBytes(value);
        for (int i = 0; i < value.length; i++) {
            value[i] = (byte) ('a' + (value[i] & 0xf));
        }
        return value;
    }

    private static String text(byte[] ascii) {
        return new String(ascii, StandardCharsets.US_ASCII);
    }

    @Override
    public void close() throws IOException {
        connection.close();
        stream.close();
    }
}
