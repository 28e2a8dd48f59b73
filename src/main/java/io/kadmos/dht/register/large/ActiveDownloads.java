package io.kadmos.dht.register.large;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Request.CheckUploads;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.quorum.Parallel;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.UploadId;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.rpc.HandlerRegistry;

/**
 * Knows which uploads this node is downloading, and asks all other nodes about theirs (protocol.md L7). The same
 * request announces dead uploads to the nodes that hold chunks but not the upload record. Requests are batched, and one
 * batch is in flight at a time. Event loop only.
 */
public final class ActiveDownloads {

    private static final Call CALL = Call.within(Duration.ofSeconds(1));
    private static final Duration BATCH_DELAY = Duration.ofMillis(20);

    private final GatewayContext gateway;
    private final Supplier<List<Member>> peers;
    /** The number of downloads by the key of their upload record. Never iterated. */
    private final Map<Key, Integer> local = new HashMap<>();
    private final SequencedMap<Key, Consumer<Boolean>> waiting = new LinkedHashMap<>();
    private Consumer<UploadId> announcementListener = _ -> {};
    private boolean isAsking;

    /** {@code peers} supplies all other nodes that may be serving a download. */
    public ActiveDownloads(GatewayContext gateway, Supplier<List<Member>> peers) {
        this.gateway = gateway;
        this.peers = peers;
    }

    /** Registers the handler for other nodes' collectors. */
    public void register(HandlerRegistry server) {
        server.on(CheckUploads.class, (request, caller, reply) -> reply.accept(check(request)));
    }

    /** Sets the listener for the uploads that other nodes announce. */
    void onAnnouncement(Consumer<UploadId> listener) {
        announcementListener = listener;
    }

    void began(UploadId upload) {
        local.merge(upload.recordKey(), 1, Integer::sum);
    }

    void ended(UploadId upload) {
        local.computeIfPresent(upload.recordKey(), (_, count) -> count == 1 ? null : count - 1);
    }

    /** Makes the other nodes examine an upload. A node that misses this finds the upload in its next scan. */
    void announce(UploadId upload) {
        checkUnused(upload, _ -> {});
    }

    /** Reports true if every live node has confirmed that it is not downloading an upload. */
    void checkUnused(UploadId upload, Consumer<Boolean> done) {
        waiting.merge(upload.recordKey(), done, Consumer::andThen);
        askSoon();
    }

    private void askSoon() {
        if (!isAsking && !waiting.isEmpty()) {
            isAsking = true;
            gateway.loop().schedule(BATCH_DELAY, this::ask);
        }
    }

    private void ask() {
        Map<Key, Consumer<Boolean>> batch = new LinkedHashMap<>();
        waiting.entrySet().stream().limit(Request.MAX_BATCH).forEach(each -> batch.put(each.getKey(), each.getValue()));
        batch.keySet().forEach(waiting::remove);
        CheckUploads request = new CheckUploads(List.copyOf(batch.keySet()), peers.get().stream()
                .filter(peer -> !gateway.members().isLikelyToRespond(peer)).map(Member::node).limit(Request.MAX_BATCH)
                .toList());
        Set<Key> used = new HashSet<>();
        Parallel.forEach(livePeers(), Request.MAX_BATCH,
                (peer, done) -> gateway.members().ask(peer, request, CALL, result -> {
                    used.addAll(result instanceof CallResult.Responded(Response.Downloading(var records), _)
                            ? records
                            : request.records());
                    done.run();
                }), () -> {
                    isAsking = false;
                    askSoon();
                    batch.forEach((key, done) -> done.accept(!used.contains(key) && !local.containsKey(key)));
                });
    }

    private Response check(CheckUploads request) {
        request.records().stream().flatMap(key -> UploadId.of(key).stream()).forEach(announcementListener);
        return new Response.Downloading(reachesAny(request.silent())
                ? request.records()
                : request.records().stream().filter(local::containsKey).toList());
    }

    /**
     * Whether any of these nodes is a live peer of this node. A node that only the caller cannot reach may be
     * downloading anything from this node.
     */
    private boolean reachesAny(List<Id> nodes) {
        return livePeers().stream().map(Member::node).anyMatch(nodes::contains);
    }

    private List<Member> livePeers() {
        return peers.get().stream().filter(gateway.members()::isLikelyToRespond).toList();
    }
}
