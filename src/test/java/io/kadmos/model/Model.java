package io.kadmos.model;

import static io.kadmos.model.Violation.require;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

import io.kadmos.dht.record.Marks;
import io.kadmos.model.Exchange.Change;
import io.kadmos.model.PolicyFile.Mode;

/** The keys, policies and tokens as they must be. It checks each change when it is applied. Thread-safe. */
final class Model {

    private final ModelNode node;
    private final StoredAccess stored;
    private final List<Exchange> open = new ArrayList<>();
    private final Set<String> versions = new HashSet<>();
    private final Set<String> facts = new HashSet<>();
    private final UnfinishedMoves moves = new UnfinishedMoves();
    private final LimitRules limits = new LimitRules();
    private final Retries retries = new Retries();
    private final Leases leases = new Leases();
    /** Replaced by a copy for each change, because the exchanges keep the earlier states. */
    private NavigableMap<String, Value> keys = new TreeMap<>();
    private PolicyFile policies = PolicyFile.NONE;
    private volatile Tokens tokens = Tokens.NONE;

    Model(ModelNode node) {
        this.node = node;
        this.stored = new StoredAccess(node);
    }

    synchronized NavigableMap<String, Value> keys() {
        return keys;
    }

    synchronized PolicyFile policies() {
        return policies;
    }

    Tokens tokens() {
        return tokens;
    }

    synchronized void replace(PolicyFile file) {
        node.replace(file);
        stored.replace(file);
        updatePolicies();
    }

    synchronized void replace(Tokens file) {
        node.replace(file);
        stored.replace(file);
        updateTokens();
    }

    /** Returns the status of the request. */
    synchronized int administer(Step.Administer step) {
        int status = stored.apply(step);
        updateTokens();
        if (step instanceof Step.StorePolicies) {
            node.awaitCounts();
            updatePolicies();
        }
        return status;
    }

    synchronized void takeAdministrativeLines(List<JsonNode> audit) {
        stored.takeLines(audit);
    }

    private void updatePolicies() {
        policies = stored.policies();
        open.forEach(each -> each.policies.add(policies));
        limits.forgetLocks();
    }

    private void updateTokens() {
        tokens = stored.tokens();
        open.forEach(each -> each.tokens.add(tokens));
    }

    synchronized void loseChunk(int index) {
        keys.forEach((key, value) -> {
            if (value.content().length() > Generator.SMALL && node.loseChunk(key, index)) {
                set(key, value.with(value.origin().lost()));
            }
        });
    }

    synchronized Exchange begin(Step.Send step) {
        Request request = leases.aimed(step.request());
        if (request.key().equals(Request.NEWEST_COPY)) {
            var copies = Exchange.inside(keys, PolicyFile.ARCHIVE);
            String newest = copies.isEmpty() ? "h/none" : copies.lastKey();
            request = request.between(retries.pinKey(request, newest), request.destination());
        }
        Exchange exchange = new Exchange(step, request);
        exchange.states.add(keys);
        exchange.policies.add(policies);
        exchange.tokens.add(tokens);
        exchange.unfinished = moves.all();
        exchange.began = node.now();
        exchange.lease = leases.toSend(request);
        retries.began(exchange);
        open.add(exchange);
        return exchange;
    }

    /** The store has reported a write as applied. The owner is null for the node's own work. */
    synchronized void written(Exchange owner, String key, String version, Tokens atCall) {
        if (!versions.add(version + key)) {
            return; // a retry
        }
        Value before = keys.get(key);
        Value after = node.read(key);
        if (after != null && after.content() == null && before != null && before.origin().isLost()) {
            after = new Value(before.content(), after.type(), after.encoding(), version, after.expiresAt(),
                    after.origin().lost());
        }
        Change change = new Change(key, before, after, version, node.now(), atCall);
        if (owner == null) {
            HistoryRules.checkTrim(change, keys, policies);
            set(key, null);
            return;
        }
        require(after == null || after.content() != null, "a stored value has all its chunks", key);
        facts.add(HistoryRules.factOf(change, version));
        if (HistoryRules.isArchiving(owner, change)) {
            String link = Marks.parse(after.type()).previous();
            require(link == null || owner.request.kind() == Request.Kind.IMPORT
                    || facts.contains(HistoryRules.versionIn(key) + " " + link),
                    "a copy links to the value that its write replaced", change);
            set(key, after);
            return;
        }
        Value.Origin origin = new ChangeRules(owner, change).check();
        HistoryRules.checkKept(owner, change, keys);
        retries.applied(owner, change);
        leases.changed(owner, change, origin);
        moves.changed(owner, change);
        owner.changes.add(change);
        set(key, after == null ? null : after.with(origin));
    }

    /** Exception: the record of a trim is named after a copy. */
    synchronized void recordedDeletion(String record) {
        String version = HistoryRules.versionIn(record);
        require(facts.contains(version + " deleted") || facts.contains(version + " copied"),
                "a history records only deletions that have happened", record);
    }

    /** Accepts a change that no request made, if it is an expiry or an eviction. */
    synchronized void reconcile(String key) {
        reconcile(key, node.version(key));
    }

    /** Exception: a value that nobody writes again keeps the expiry that an earlier policy gave it. */
    private void reconcile(String key, String version) {
        Value known = keys.get(key);
        if (Objects.equals(version, known == null ? null : known.version())) {
            return;
        }
        require(version == null, "only requests write keys", key);
        boolean hasExpired = known.expiresAt() != null && !known.expiresAt().isAfter(node.now());
        boolean isEvicted = known.origin().isCached() && (policies.of(key).type() == Mode.CACHE || open.stream()
                .anyMatch(each -> each.policies.stream().anyMatch(file -> file.of(key).type() == Mode.CACHE)));
        require(hasExpired || isEvicted, "a value stays until it is named, expires or is evicted", key + " " + known);
        set(key, null);
    }

    /** Checks the state after a step, and the responses of its requests. */
    synchronized void ended(List<Exchange> exchanges) {
        Map<String, String> stored = node.versions();
        Stream.concat(stored.keySet().stream(), keys.keySet().stream()).forEach(key -> reconcile(key, stored.get(key)));
        open.clear();
        for (Exchange each : exchanges) {
            new ResponseRules(each, retries).check();
            retries.ended(each);
            leases.ended(each);
            limits.check(each);
            moves.ended(each, keys);
        }
    }

    private void set(String key, Value value) {
        if (HistoryRules.isCopy(key)) {
            facts.add(HistoryRules.versionIn(key) + " copied");
        }
        keys = new TreeMap<>(keys);
        keys.compute(key, (_, _) -> value);
        open.forEach(each -> each.states.add(keys));
    }
}
