package io.kadmos.http.kv;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import org.springframework.stereotype.Component;
import org.springframework.web.util.UriUtils;

import io.kadmos.access.Action;
import io.kadmos.access.Permission;
import io.kadmos.access.Principal;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Written;
import io.kadmos.http.batch.Batches;
import io.kadmos.http.common.EntityTags;
import io.kadmos.http.common.Exchange;
import io.kadmos.http.common.FrontEnd;
import io.kadmos.http.common.HttpEndpoint;
import io.kadmos.http.common.KeyPath;
import io.kadmos.http.common.Parameter;
import io.kadmos.http.common.Query;
import io.kadmos.http.common.RequestHeaders;
import io.kadmos.http.common.ResponseBody;
import io.kadmos.http.common.ValueResponse;
import io.kadmos.http.listing.Listings;
import io.kadmos.http.lock.Locks;
import io.kadmos.http.watch.LongPolls;
import io.kadmos.http.watch.Streams;
import io.kadmos.http.webdav.Destinations;
import io.kadmos.http.webdav.Folders;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.service.CopyService;
import io.kadmos.service.EarlierAttempts;
import io.kadmos.service.KeyValueService;
import io.kadmos.service.api.WriteOptions;
import io.kadmos.service.limits.Reserved;

/** {@code /kv/}: passes each request to its handler, and handles the reads of one key. */
@Component
record KeyValueFrontEnd(KeyPath paths, KeyValueService service, KeyWrites writes, Locks locks, Listings listings,
        Batches batches, Streams streams, LongPolls waits, Folders folders, CopyService copies,
        EarlierAttempts attempts, Histories histories) implements FrontEnd {

    private static final String METHODS = "GET, HEAD, PUT, POST, PATCH, DELETE, LOCK, UNLOCK, PROPFIND, MKCOL, COPY,"
            + " MOVE, OPTIONS";
    /** Without a key, the service layer checks each key of a batch and filters listings. */
    private static final Set<String> METHODS_OF_ROOT = Set.of("GET", "HEAD", "POST", "PROPFIND", "MKCOL");

    @Override
    public String methods() {
        return METHODS;
    }

    @Override
    public void authorize(Principal principal, HttpServletRequest request) {
        String path = request.getRequestURI();
        if (path.equals(paths.prefix()) && METHODS_OF_ROOT.contains(request.getMethod())) {
            return;
        }
        switch (request.getMethod()) {
            case "GET", "HEAD", "COPY", "MOVE" -> principal.require(Action.READ, paths.parse(path));
            case "PUT" -> principal.require(Action.PUT, paths.parse(path));
            case "POST" -> principal.require(isUpdate(request) ? Action.UPDATE : Action.PUT, paths.parse(path));
            case "PATCH", "LOCK", "UNLOCK" -> principal.require(Action.UPDATE, paths.parse(path));
            case "DELETE" -> principal.require(Action.DELETE, paths.parse(path));
            case "PROPFIND" -> principal.requireInFolder(Permission.READ, paths.parse(path));
            case "MKCOL" -> principal.requireInFolder(Permission.WRITE, paths.parse(path));
            case "OPTIONS" -> {}
            default -> throw notAllowed();
        }
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        String path = exchange.request().getRequestURI();
        switch (HttpEndpoint.of(exchange.request()).orElseThrow(this::notAllowed)) {
            case WATCH_PREFIX, WATCH_KEY -> streams.handle(exchange);
            case LIST -> listings.handle(exchange);
            case READ_HISTORY -> histories.sendPage(exchange);
            case READ_WRITES -> histories.sendWrites(exchange);
            case BATCH -> batches.handle(exchange);
            case READ -> read(exchange, paths.parse(path));
            case PUT -> writes.put(exchange, paths.parse(path));
            case UPDATE -> writes.update(exchange, paths.parse(path));
            case RENEW_LEASE, RELEASE_LEASE -> locks.renewOrRelease(exchange, paths.parse(path));
            case PLAIN_POST -> writes.post(exchange, paths.parse(path));
            case PATCH -> writes.patch(exchange, paths.parse(path));
            case DELETE -> writes.delete(exchange, folders.requireSingleKey(exchange, paths.parse(path)));
            case TRANSFER -> transfer(exchange);
            case ACQUIRE_LOCK -> locks.lock(exchange, paths.parse(path));
            case ACQUIRE_BY_POST -> locks.lockByPost(exchange, paths.parse(path));
            case RELEASE_LOCK -> locks.unlock(exchange, paths.parse(path));
            case PROPERTIES, MAKE_FOLDER -> folders.handle(exchange);
            case KEY_OPTIONS -> options(exchange.response());
            default -> throw notAllowed();
        }
    }

    private void read(Exchange exchange, Key key) throws IOException {
        Query query = exchange.query();
        Consistency consistency = query.consistency();
        boolean keepsEncoded = query.flag(Parameter.KEEP_ENCODED);
        Conditions conditions = EntityTags.conditions(exchange.request());
        if (consistency == Consistency.LOCAL) {
            exchange.response().setHeader("Kadmos-Consistency", "local");
        }
        service.historyOf(key).ifPresent(prefix -> exchange.response().setHeader("Kadmos-History",
                UriUtils.encode(prefix, StandardCharsets.UTF_8).replace("%2F", "/")));
        service.historyLimitsOf(key)
                .ifPresent(limits -> exchange.response().setHeader("Kadmos-History-Limits", limits));
        try (Reserved<Optional<Read.Value>> found = query.once(Parameter.WAIT).isPresent()
                ? waits.read(exchange, key, conditions)
                : service.open(exchange.requester(), key, consistency)) {
            Read.Value value = found.get().orElseThrow(() -> Outcomes.notFound(consistency));
            new ValueResponse(value, exchange.request(), exchange.response(), Instant.now(), keepsEncoded)
                    .write(conditions, ResponseBody.Downloads.of(service, exchange.requester(), key));
        }
    }

    private void transfer(Exchange exchange) throws IOException {
        HttpServletRequest request = exchange.request();
        CopyService.Transfer transfer = Destinations.of(request, paths);
        WriteOptions options = RequestHeaders.writeOptions(request,
                Query.of(request).once(Parameter.TTL));
        Version replaced = exchange.query().once(Parameter.REPLACES).map(text -> Version.parse(text).orElseThrow(
                () -> Problem.invalid(Problem.Kind.BAD_REQUEST, "replaces", text, "the Kadmos-Version of a value")))
                .orElse(null);
        Optional<Written> earlier = transfer.isMove() || transfer.source().equals(transfer.destination())
                ? Optional.empty()
                : attempts.ofPut(exchange.requester(), transfer.destination(), options.idempotencyKey());
        if (earlier.isPresent()) {
            exchange.stored(earlier.get());
        } else {
            var _ = folders.requireSingleKey(exchange, transfer.source());
            exchange.stored(copies.transfer(exchange.requester(), transfer, options, replaced));
        }
    }

    private static boolean isUpdate(HttpServletRequest request) {
        return HttpEndpoint.of(request).orElseThrow() != HttpEndpoint.PLAIN_POST;
    }

    /** Class 1 is WebDAV without locking (RFC 4918 §18): LOCK and UNLOCK have the meaning that Terraform gives them. */
    private static void options(HttpServletResponse response) {
        response.setHeader("Allow", METHODS);
        response.setHeader("DAV", "1");
        response.setContentLength(0);
    }
}
