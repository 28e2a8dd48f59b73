package io.kadmos.benchmark;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

import io.kadmos.client.KadmosClient;
import io.kadmos.client.Operation;
import io.kadmos.client.WriteOption;

/**
 * The transactions of the soak benchmark. Its clients compete for a few accounts, whose total must stay zero. They also
 * lock ever new keys that stay absent or expire, so that anything which a transaction leaves behind accumulates.
 */
final class SoakTransactions {

    private static final List<String> ACCOUNTS = IntStream.range(0, 8).mapToObj(i -> "accounts/" + i).toList();
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Duration TTL = Duration.ofSeconds(2);

    private final Nodes nodes;
    private final AtomicLong transfers = new AtomicLong();

    SoakTransactions(Nodes nodes) {
        this.nodes = nodes;
    }

    long transfers() {
        return transfers.get();
    }

    /** Runs one client until a condition holds. It begins at the given node, and stays there until that node fails. */
    Void run(int node, BooleanSupplier isDone) throws IOException, InterruptedException {
        SplittableRandom random = new SplittableRandom(node);
        List<Integer> ports = nodes.ports();
        String[] urls = IntStream.range(0, ports.size())
                .mapToObj(i -> "http://127.0.0.1:" + ports.get((node + i) % ports.size())).toArray(String[]::new);
        try (KadmosClient kadmos = KadmosClient.builder(urls).retryFor(TIMEOUT).build()) {
            while (!isDone.getAsBoolean()) {
                transfer(kadmos, random);
                kadmos.transact(List.of(Operation.put("orders/" + random.nextLong(), "paid", WriteOption.ttl(TTL)),
                        Operation.delete("carts/" + random.nextLong()), Operation.get("holds/" + random.nextLong())));
                verifyTotal(kadmos);
                Thread.sleep(PAUSE);
            }
        }
        return null;
    }

    private void transfer(KadmosClient kadmos, SplittableRandom random) {
        int first = random.nextInt(ACCOUNTS.size());
        String from = ACCOUNTS.get(first);
        String to = ACCOUNTS.get((first + random.nextInt(1, ACCOUNTS.size())) % ACCOUNTS.size());
        kadmos.updateAll(List.of(from, to), values -> {
            values.put(from, Long.toString(Long.parseLong(values.getOrDefault(from, "0")) - 1));
            values.put(to, Long.toString(Long.parseLong(values.getOrDefault(to, "0")) + 1));
        });
        transfers.incrementAndGet();
    }

    private static void verifyTotal(KadmosClient kadmos) throws IOException {
        long total = kadmos.transact(ACCOUNTS.stream().map(Operation::get).toList()).stream()
                .flatMap(result -> result.entry().stream()).mapToLong(entry -> Long.parseLong(entry.text())).sum();
        if (total != 0) {
            throw new IOException("the accounts have a total of " + total + " instead of 0");
        }
    }
}
