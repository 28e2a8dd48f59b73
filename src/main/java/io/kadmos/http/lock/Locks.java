package io.kadmos.http.lock;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.springframework.stereotype.Component;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Written;
import io.kadmos.http.common.BodyReader;
import io.kadmos.http.common.BodyRules;
import io.kadmos.http.common.Exchange;
import io.kadmos.http.common.Parameter;
import io.kadmos.http.common.Query;
import io.kadmos.http.common.RequestHeaders;
import io.kadmos.http.common.ResponseBody;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.KeyValueService;
import io.kadmos.service.api.WriteOptions;
import io.kadmos.service.limits.Admission;
import io.kadmos.service.limits.Reserved;
import io.kadmos.service.lock.LeaseService;
import io.kadmos.service.lock.LockService;
import io.kadmos.service.value.Lease;
import io.kadmos.service.value.TimeToLive;

/**
 * Handles LOCK and UNLOCK as Terraform's HTTP backend sends them, which accepts only the status 200, and the renewal
 * and release of a lease. Those two use POST.
 */
@Component
public record Locks(LockService locks, LeaseService leases, LockWaits waits, KeyValueService values,
        BodyReader bodies) {

    private static final int XML_HEAD_BYTES = 1024;
    private static final Pattern WEBDAV_LOCK = Pattern.compile("<([\\w.-]+:)?lockinfo\\s[^>]*[\"']DAV:[\"']");

    /** Handles LOCK. */
    public void lock(Exchange exchange, Key key) throws IOException {
        HttpServletRequest request = exchange.request();
        Query query = Query.of(request);
        WriteOptions options = RequestHeaders.writeOptions(request, query.once(Parameter.TTL));
        boolean wantsLease = query.flag(Parameter.LEASE);
        boolean mayWait = query.once(Parameter.WAIT).isPresent();
        if (mayWait && options.timeToLive() == null) {
            throw new Problem(Kind.BAD_REQUEST, "a lock with \"wait\" must have a \"ttl\", because it may be granted"
                    + " just as its client disconnects");
        }
        String contentType = RequestHeaders.contentType(request);
        String contentEncoding = RequestHeaders.contentEncoding(request);
        BodyRules.requireLength(request);
        try (Reserved<Bytes> holder = (mayWait ? bodies.atMost(Admission.SMALL_BYTES) : bodies).read(request)) {
            if (holder.get().length() == 0) {
                throw new Problem(Kind.BAD_REQUEST, "LOCK must have a body that identifies the holder");
            }
            if (isWebDav(holder.get())) {
                throw webDavUnsupported();
            }
            Body lock = new Body(contentType, contentEncoding, holder.get());
            LockWaits.Attempt attempt = () -> wantsLease
                    ? acquireLease(exchange, key, lock, options)
                    : locks.acquire(exchange.requester(), key, lock, options);
            Reserved<LockService.Result> result = mayWait
                    ? waits.acquire(exchange, key, holder.get(), options, attempt)
                    : attempt.run();
            if (result.get() instanceof LockService.Absent) { // it is another waiter's turn
                exchange.response().setHeader("Cache-Control", "no-store");
                exchange.response().setStatus(LockService.LOCKED);
            }
            respond(exchange, key, result, exchange::stored);
        }
    }

    /** Handles {@code POST ?lock}, for clients that cannot send the method LOCK. */
    public void lockByPost(Exchange exchange, Key key) throws IOException {
        if (!exchange.query().flag(Parameter.LOCK)) {
            throw Problem.invalid(Kind.BAD_REQUEST, "lock", "false", "true or have no value");
        }
        lock(exchange, key);
    }

    private Reserved<LockService.Result> acquireLease(Exchange exchange, Key key, Body lock, WriteOptions options)
            throws IOException {
        LeaseService.Acquisition acquisition = leases.acquire(exchange.requester(), key, lock, options);
        if (acquisition.result().get() instanceof LockService.Done) {
            exchange.response().setHeader("Kadmos-Lease", acquisition.lease().text());
        }
        return acquisition.result();
    }

    /** Handles {@code POST ?renew=LEASE&ttl=} and {@code POST ?unlock=LEASE}. */
    public void renewOrRelease(Exchange exchange, Key key) throws IOException {
        HttpServletRequest request = exchange.request();
        Query query = Query.of(request);
        Optional<String> renew = query.once(Parameter.RENEW);
        Optional<String> unlock = query.once(Parameter.UNLOCK);
        if (renew.isPresent() && query.once(Parameter.TTL).isEmpty()) {
            throw new Problem(Kind.BAD_REQUEST, "a renewal must have \"ttl\", as in ?renew=LEASE&ttl=30s");
        }
        BodyRules.refuseBody(request);
        Conditions conditions = RequestHeaders.conditionsOfMutation(request);
        if (renew.isPresent()) {
            exchange.stored(leases.renew(exchange.requester(), key, Lease.parse("renew", renew.get()),
                    TimeToLive.parse(query.once(Parameter.TTL).orElseThrow()), conditions));
            exchange.response().setStatus(HttpServletResponse.SC_OK);
        } else {
            exchange.written(leases.release(exchange.requester(), key, Lease.parse("unlock", unlock.orElseThrow()),
                    conditions), HttpServletResponse.SC_OK);
        }
    }

    /** Handles UNLOCK. */
    public void unlock(Exchange exchange, Key key) throws IOException {
        HttpServletRequest request = exchange.request();
        if (request.getHeader("Lock-Token") != null) {
            throw webDavUnsupported();
        }
        Conditions conditions = RequestHeaders.conditionsOfMutation(request);
        BodyRules.requireLength(request);
        try (Reserved<Bytes> claim = bodies.read(request)) {
            if (claim.get().length() == 0 && BodyRules.isForm(request)) {
                throw new Problem(Kind.BAD_REQUEST, "the body of this UNLOCK is empty, as with an unset variable; it"
                        + " must identify the holder. To force the unlock, send no body and no Content-Type");
            }
            WriteOptions options = new WriteOptions(conditions, claim.get().length() == 0
                    ? RequestHeaders.idempotencyKey(request)
                    : RequestHeaders.wellFormedIdempotencyKey(request), null);
            respond(exchange, key, locks.release(exchange.requester(), key, claim.get(), options), _ -> {});
        }
    }

    private void respond(Exchange exchange, Key key, Reserved<LockService.Result> result, Consumer<Written> headers)
            throws IOException {
        try (result) {
            if (result.get() instanceof LockService.Done(var written)) {
                headers.accept(written);
                exchange.written(written, HttpServletResponse.SC_OK);
            } else if (result.get() instanceof LockService.Held(var holder)) {
                exchange.response().setHeader("Cache-Control", "no-store");
                new ResponseBody(holder, exchange.request(), exchange.response()).send(LockService.LOCKED,
                        ResponseBody.Downloads.of(values, exchange.requester(), key));
            }
        }
    }

    private static boolean isWebDav(Bytes body) {
        String head = new String(body.array(), 0, Math.min(body.length(), XML_HEAD_BYTES), StandardCharsets.ISO_8859_1);
        return WEBDAV_LOCK.matcher(head.replace("\0", "")).find(); // the XML may be UTF-16
    }

    private static Problem webDavUnsupported() {
        return new Problem(Kind.BAD_REQUEST, "WebDAV locking is not supported, because LOCK stores its body as the"
                + " value and UNLOCK deletes the key; the client must work without locks");
    }
}
