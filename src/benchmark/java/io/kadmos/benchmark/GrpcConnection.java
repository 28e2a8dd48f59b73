package io.kadmos.benchmark;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;

import io.kadmos.benchmark.Client.Answer;

/** Accesses etcd with jetcd. As in an application, all clients of a node share one HTTP/2 connection. */
final class GrpcConnection implements Connection {

    private static final Map<Integer, io.etcd.jetcd.Client> SHARED = new ConcurrentHashMap<>();
    private static final int OK = 200;
    private static final byte[] NO_BODY = {};

    private final KV store;

    GrpcConnection(int port) {
        store = SHARED.computeIfAbsent(port, GrpcConnection::connect).getKVClient();
    }

    private static io.etcd.jetcd.Client connect(int port) {
        Tls tls = Tls.at(port).orElse(null);
        if (tls == null) {
            return io.etcd.jetcd.Client.builder().endpoints("http://127.0.0.1:" + port).build();
        }
        try {
            return io.etcd.jetcd.Client.builder().endpoints("https://127.0.0.1:" + port).authority("localhost")
                    .sslContext(context -> context.trustManager(tls.certificate().toFile())).build();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Closes the shared connection to a node, if there is one. */
    static void disconnect(int port) {
        io.etcd.jetcd.Client client = SHARED.remove(port);
        if (client != null) {
            client.close();
        }
    }

    /** The path of the request is the key. */
    @Override
    public Answer ask(Store.Request request) throws IOException {
        ByteSequence key = ByteSequence.from(request.path(), StandardCharsets.US_ASCII);
        try {
            if (request.method().equals("PUT")) {
                store.put(key, ByteSequence.from(request.body())).get();
                return new Answer(OK, "", NO_BODY);
            }
            List<KeyValue> found = store.get(key).get().getKvs();
            return new Answer(OK, "", found.isEmpty() ? NO_BODY : found.getFirst().getValue().getBytes());
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    @Override
    public boolean wasRefused() {
        return false;
    }

    @Override
    public void close() {
        // The connection is shared.
    }
}
