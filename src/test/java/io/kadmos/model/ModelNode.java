package io.kadmos.model;

import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.test.util.ReflectionTestUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.access.AccessTokens;
import io.kadmos.access.AuditLog;
import io.kadmos.access.Authenticator;
import io.kadmos.dht.call.Call;
import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.membership.bootstrap.BootstrapPlan;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.node.DownloadHandle;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.node.NodePorts;
import io.kadmos.dht.node.NodeSettings;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.register.ChunkOutcome;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.RangePage;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.RegisterSettings;
import io.kadmos.dht.register.Written;
import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;
import io.kadmos.http.tomcat.RequestListener;
import io.kadmos.service.document.AccessInForce;
import io.kadmos.service.policy.Policies;
import io.kadmos.service.policy.PolicyEnforcer;
import io.kadmos.service.value.Representation;

/**
 * A complete node with its web server, in memory and with 16 slots. The test controls its clock and its calls to the
 * store, and reads and changes the store behind the back of the service layer.
 */
final class ModelNode implements AutoCloseable {

    static final Duration TICK = Duration.ofMillis(250);

    private static final String HEADER = "X-Model-Request";
    private static final Call CALL = Call.within(Duration.ofMinutes(1));

    final StoreGate gate = new StoreGate(this::await);
    private final TokenFile tokens = TokenFile.create();
    private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final BlockingQueue<String> auditLines = new LinkedBlockingQueue<>();
    private final AuditLog audit = new AuditLog(AuditLog.Level.ALL, "model", auditLines::add);
    private final Map<String, Open> open = new ConcurrentHashMap<>();
    private final AtomicLong numbers = new AtomicLong();
    private final RunningGateway gateway;
    private volatile ControlledLoop loop;
    private Node store;
    private String tokenSuffix = "";
    private boolean isAdministered;

    private record Open(Exchange exchange, CompletableFuture<Boolean> logged) {}

    ModelNode() {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        CompletableFuture<Void> clock = CompletableFuture.runAsync(() -> {
            while (!started.isDone()) {
                Optional.ofNullable(loop).ifPresent(each -> each.advance(TICK));
                LockSupport.parkNanos(TICK.toNanos() / 10);
            }
        }, Thread::startVirtualThread);
        try {
            gateway = RunningGateway.startWith(this::instrument, "--kadmos.http.auth.mode=token",
                    "--kadmos.http.auth.tokens-file=" + tokens.path(),
                    "--kadmos.storage.reclaim-after=1m", "--kadmos.storage.cache-reserve=0%");
        } finally {
            started.complete(true);
        }
        clock.join();
    }

    private void instrument(GenericApplicationContext context) {
        context.registerBean("owners", Filter.class, () -> (request, response, chain) -> {
            String number = ((HttpServletRequest) request).getHeader(HEADER);
            StoreGate.OWNER.set(number == null ? null : open.get(number).exchange);
            chain.doFilter(request, response);
        });
        context.getBeanFactory().addBeanPostProcessor(new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                return switch (bean) {
                    case Node node -> gate.around(controlled(node));
                    case AuditLog _ -> audit;
                    case RequestListener _ -> (RequestListener) (request, _, _, _) -> Optional
                            .ofNullable(request.getHeader(HEADER)).map(open::remove)
                            .ifPresent(each -> each.logged.complete(true));
                    default -> bean;
                };
            }
        });
    }

    private Node controlled(Node usual) {
        NodeSettings all = field(usual, "settings");
        NodePorts ports = field(usual, "ports");
        loop = new ControlledLoop(ports.loop());
        BootstrapPlan plan = new BootstrapPlan(all.bootstrap().initialMembers(), 1, new SlotSpace(4));
        RegisterSettings given = all.registers();
        // The gate passes on one write at a time, so batches and folders would otherwise never form a group.
        RegisterSettings registers = new RegisterSettings(given.repairInterval(), given.sweepInterval(),
                given.rowCacheBytes(), given.largestValuesUnderWay(), 0, given.largeValues());
        store = new Node(
                new NodeSettings(plan, all.kademlia(), all.membership(), all.channel(), registers, all.slots(),
                        all.profile(), all.inlineBodyBytes()),
                new NodePorts(loop, ports.transport(), ports.disk(), ports.seeds(), ports.random()),
                field(usual, "identity"), ModelNode.<Consumer<NodeEvent>>field(usual, "events"));
        return store;
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the fields have several types
    private static <T> T field(Node node, String name) {
        return (T) ReflectionTestUtils.getField(node, name);
    }

    /** Sends a request. The result completes when the response has arrived and the node has logged the request. */
    CompletableFuture<HttpResponse<String>> send(Exchange exchange, String target, HttpRequest.Builder request) {
        Open sent = new Open(exchange, new CompletableFuture<>());
        String number = unique();
        open.put(number, sent);
        request.uri(URI.create("http://127.0.0.1:" + gateway.port("local.server.port") + target));
        return client.sendAsync(request.header(HEADER, number).build(), HttpResponse.BodyHandlers.ofString())
                .thenCombine(sent.logged, (response, _) -> response);
    }

    /** Opens a stream, whose calls to the store belong to no request of the model. */
    HttpResponse<Stream<String>> lines(String target, String token) {
        var response = CompletableFuture.supplyAsync(
                () -> gateway.lines(target, "Authorization: Bearer " + Tokens.textOf(token, tokenSuffix)),
                Thread::startVirtualThread);
        while (!response.isDone()) { // the subscription needs the clock to run
            advance(Duration.ofMillis(1));
            LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
        }
        return response.join();
    }

    /** Sends a request as the administrator. It belongs to no run of the model. */
    HttpResponse<String> sendDirectly(String method, String target, String body, String... headers) {
        return gateway.send(method, target, body,
                Stream.concat(Stream.of(TokenFile.ADMIN), Stream.of(headers)).toArray(String[]::new));
    }

    /** Lets time pass until the slots have started new epochs, and have dropped all tombstones. */
    void dropTombstones() {
        advance(Duration.ofDays(2));
        for (int i = 0; store.measurements().join().rows().tombstones() > 0; i++) {
            Violation.require(i < 10_000, "tombstones are dropped", i);
            advance(Duration.ofSeconds(5));
        }
    }

    private Object await(CompletableFuture<?> result) {
        return loop.await(result);
    }

    String unique() {
        return Long.toString(numbers.incrementAndGet());
    }

    /** The audit lines since the last call. */
    List<JsonNode> auditLines() throws InterruptedException {
        audit.record(null, "end", new LinkedHashMap<>());
        List<JsonNode> lines = new ArrayList<>();
        for (String line = auditLines.take(); !line.contains("\"address\":\"end\""); line = auditLines.take()) {
            lines.add(JsonMapper.shared().readTree(line));
        }
        return lines;
    }

    Instant now() {
        return loop.wallTime();
    }

    void advance(Duration time) {
        loop.advance(time);
    }

    void sleep(Duration time) {
        loop.sleep(time);
    }

    void replace(Tokens file) {
        gateway.bean(Authenticator.class).replace(AccessTokens.parse(file.yaml(tokenSuffix)));
    }

    void replace(PolicyFile file) {
        gateway.bean(AccessInForce.class).replaceFile(Policies.parse(file.toString()));
        awaitCounts();
    }

    /** A revocation is permanent, so the tokens get new texts after each run that may have revoked one. */
    String tokenSuffix() {
        return tokenSuffix;
    }

    /** Sends a request of the administrator below {@code /cluster}, and waits for it. */
    HttpResponse<String> administer(String method, String target, String body, String... header) {
        isAdministered = true;
        HttpRequest.Builder request = HttpRequest.newBuilder().method(method, HttpRequest.BodyPublishers.ofString(body))
                .header("Authorization", "Bearer " + Tokens.textOf(Tokens.ADMIN, ""));
        return loop.await(send(null, "/cluster/" + target, header.length == 0 ? request : request.headers(header)));
    }

    /** Exception: writes pass a quota until its prefix has been counted, so this waits for the count. */
    void awaitCounts() {
        while (store.usage().join().prefixes().size() < gateway.bean(PolicyEnforcer.class).policies().all().size()) {
            advance(Duration.ofMillis(1));
        }
    }

    /** The version of every key. */
    Map<String, String> versions() {
        Map<String, String> versions = new TreeMap<>();
        for (KeyRange rest = KeyRange.of("", ""); rest != null;) {
            RangePage page = (RangePage) loop.await(store.list(new KeyRanges(List.of(rest)), 1_000, CALL));
            page.entries().forEach(each -> versions.put(each.name(), ((RangePage.Found) each).version().text()));
            rest = page.next() == null ? null : rest.after(page.next());
        }
        return versions;
    }

    private Optional<Read.Value> stored(String key) {
        return ((Read) loop.await(store.get(Key.of(key), Consistency.LINEARIZABLE, CALL))).value();
    }

    /** The version of a key; null if it is absent. */
    String version(String key) {
        return stored(key).map(value -> value.version().text()).orElse(null);
    }

    /** The value of a key, or null. If a chunk is missing, the content is null. */
    Value read(String key) {
        return stored(key).map(value -> new Value(
                Manifest.of(value.body()).isPresent()
                        ? download(Manifest.of(value.body()).orElseThrow())
                        : new String(value.body().value().array(), StandardCharsets.ISO_8859_1),
                Representation.of(value.body()).marks().stored(), Representation.of(value.body()).contentEncoding(),
                value.version().text(), value.expiresAt(), Value.Origin.PLAIN)).orElse(null);
    }

    private String download(Manifest manifest) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DownloadHandle download = store.download(manifest)) {
            for (int i = 0; i < manifest.chunks(); i++) {
                if (!(loop.await(download.chunk(i, CALL)) instanceof ChunkOutcome.Found(var chunk, int length))) {
                    return null;
                }
                bytes.write(chunk.array(), 0, length);
            }
        }
        return bytes.toString(StandardCharsets.ISO_8859_1);
    }

    /** Deletes a chunk, as a recovery from quorum loss may. Returns false if the value is not large. */
    boolean loseChunk(String key, int index) {
        Optional<Manifest> manifest = stored(key).flatMap(value -> Manifest.of(value.body()));
        manifest.ifPresent(each -> erase(each.upload().chunkKey(index % each.chunks())));
        return manifest.isPresent();
    }

    private void erase(Key key) {
        Mutation delete = new Mutation(OpId.once(numbers.incrementAndGet()), Conditions.NONE,
                new Mutation.Effect.Delete());
        Violation.require(loop.await(store.write(key, delete, CALL)) instanceof Written, "the test can delete a key",
                key);
    }

    /** Removes all keys, policies and tokens. */
    void reset() throws InterruptedException {
        if (isAdministered) {
            administer("DELETE", "policies?prune", "");
            Generator.TOKENS.forEach(name -> administer("DELETE", "tokens/" + name, ""));
            tokenSuffix = "-" + unique();
            isAdministered = false;
        }
        replace(PolicyFile.NONE);
        replace(Tokens.NONE);
        versions().keySet().forEach(key -> erase(Key.of(key)));
        var _ = auditLines();
    }

    /** The bytes in the memory engine, where garbage stays until enough time has passed. */
    long storedBytes() {
        return gateway.bean(NodePorts.class).disk().usage().usedBytes();
    }

    @Override
    public void close() {
        client.shutdownNow();
        gateway.close();
        tokens.delete();
    }
}
