package io.kadmos.model;

import static io.kadmos.model.Violation.require;

import java.util.HashSet;
import java.util.NavigableMap;
import java.util.Set;
import java.util.function.Predicate;

import io.kadmos.model.Exchange.Change;
import io.kadmos.model.PolicyFile.Mode;
import io.kadmos.model.PolicyFile.Policy;
import io.kadmos.model.Request.Kind;

/** Checks that no method takes a prefix past its stated limit, and that only a limit refuses a write for its size. */
final class LimitRules {

    /** What locks may use in a cache, or beyond a quota. */
    static final long LOCK_ALLOWANCE = 256 << 10;

    /** The keys of the locks that were granted from the allowance under the present policies. */
    private final Set<String> extraLocks = new HashSet<>();

    void forgetLocks() {
        extraLocks.clear();
    }

    /** Exception: a restore, and a write that is concurrent with another one or with a change of policy. */
    void check(Exchange exchange) {
        NavigableMap<String, Value> keys = exchange.atEnd();
        extraLocks.removeIf(key -> !keys.containsKey(key) || !keys.get(key).origin().isLock()
                || exchange.changes.stream().anyMatch(each -> each.key().equals(key) && each.before() == null));
        if (exchange.request.kind() == Kind.IMPORT || exchange.isInterleaved) {
            return;
        }
        for (Change change : exchange.changes) {
            Policy policy = exchange.policies.getFirst().of(change.key());
            long used = Value.usage(keys, policy.prefix());
            Value value = keys.get(change.key());
            // Exception: the marker that protects the source of a move passes every limit.
            if (value == null || value.type().contains(";to=")
                    || used <= Value.usage(exchange.atStart(), policy.prefix())
                    || Value.size(change.key(), value) <= Value.size(change.key(), change.before())) {
                continue;
            }
            if (value.origin().isLock()
                    && (policy.type() == Mode.CACHE || (policy.hasQuota() && used > policy.size()))) {
                extraLocks.add(change.key());
                require(extraLocks.stream().filter(key -> key.startsWith(policy.prefix()))
                        .mapToLong(key -> Value.size(key, keys.get(key))).sum() <= LOCK_ALLOWANCE,
                        "locks stay within their allowance", exchange);
            } else if (policy.hasQuota()) {
                require(used <= limit(exchange.request, policy), "a prefix stays within its quota",
                        used + " after " + exchange);
            }
        }
    }

    /** Exception: a MOVE inside a prefix may use its quota a second time. */
    private static long limit(Request request, Policy policy) {
        boolean isInside = request.kind() == Kind.MOVE && request.key().startsWith(policy.prefix())
                && request.destination().startsWith(policy.prefix());
        return isInside ? 2L * policy.size() : policy.size();
    }

    static boolean areCachesWithinSize(NavigableMap<String, Value> keys, PolicyFile file) {
        return file.all().stream().filter(policy -> policy.type() == Mode.CACHE)
                .allMatch(cache -> bytes(keys, cache.prefix(), Value.Origin::isCached) <= cache.size());
    }

    /** Whether a PUT or LOCK did not fit at some moment of its request. */
    static boolean exceedsLimit(Exchange exchange, Request operation) {
        String key = operation.key();
        long size = Value.size(key, operation.body().whole().length());
        return exchange.policies.stream().map(file -> file.of(key)).anyMatch(policy -> {
            long used = exchange.states.stream().mapToLong(state -> Value.usage(state, policy.prefix())).max()
                    .orElseThrow();
            long replaced = exchange.states.stream().mapToLong(state -> Value.size(key, state.get(key))).min()
                    .orElseThrow();
            boolean isOver = policy.hasQuota() && size > replaced && used + size - replaced > policy.size();
            return !operation.kind().isLock()
                    ? isOver
                    : (isOver || policy.type() == Mode.CACHE) && exchange.states.stream()
                            .anyMatch(state -> bytes(state, policy.prefix(), Value.Origin::isLock) + size
                                    > LOCK_ALLOWANCE);
        });
    }

    private static long bytes(NavigableMap<String, Value> keys, String prefix, Predicate<Value.Origin> counts) {
        return Exchange.inside(keys, prefix).entrySet().stream().filter(each -> counts.test(each.getValue().origin()))
                .mapToLong(each -> Value.size(each.getKey(), each.getValue())).sum();
    }
}
