package io.kadmos.http.common;

import static io.kadmos.http.common.Parameter.ADD;
import static io.kadmos.http.common.Parameter.AFTER;
import static io.kadmos.http.common.Parameter.ALLOW_SELF;
import static io.kadmos.http.common.Parameter.APPEND;
import static io.kadmos.http.common.Parameter.BEFORE;
import static io.kadmos.http.common.Parameter.CONFIRM;
import static io.kadmos.http.common.Parameter.CONSISTENCY;
import static io.kadmos.http.common.Parameter.COUNT;
import static io.kadmos.http.common.Parameter.DELIMITER;
import static io.kadmos.http.common.Parameter.EXISTING;
import static io.kadmos.http.common.Parameter.FOLLOW;
import static io.kadmos.http.common.Parameter.FROM;
import static io.kadmos.http.common.Parameter.HISTORY;
import static io.kadmos.http.common.Parameter.HOLDER_ID;
import static io.kadmos.http.common.Parameter.ID;
import static io.kadmos.http.common.Parameter.INCLUDE_CACHES;
import static io.kadmos.http.common.Parameter.INITIAL;
import static io.kadmos.http.common.Parameter.INITIAL_TTL;
import static io.kadmos.http.common.Parameter.KEEP_ENCODED;
import static io.kadmos.http.common.Parameter.KEY;
import static io.kadmos.http.common.Parameter.KEYS_ONLY;
import static io.kadmos.http.common.Parameter.LAST_EVENT_ID;
import static io.kadmos.http.common.Parameter.LEASE;
import static io.kadmos.http.common.Parameter.LIMIT;
import static io.kadmos.http.common.Parameter.LOCK;
import static io.kadmos.http.common.Parameter.LOCK_KEY;
import static io.kadmos.http.common.Parameter.NODE;
import static io.kadmos.http.common.Parameter.PARTIAL;
import static io.kadmos.http.common.Parameter.PREFIX;
import static io.kadmos.http.common.Parameter.PRUNE;
import static io.kadmos.http.common.Parameter.RENEW;
import static io.kadmos.http.common.Parameter.REPLACES;
import static io.kadmos.http.common.Parameter.REPLACE_FILES;
import static io.kadmos.http.common.Parameter.REPORT_CONSISTENCY;
import static io.kadmos.http.common.Parameter.RESET;
import static io.kadmos.http.common.Parameter.SINCE;
import static io.kadmos.http.common.Parameter.TOUCH;
import static io.kadmos.http.common.Parameter.TTL;
import static io.kadmos.http.common.Parameter.UNLOCK;
import static io.kadmos.http.common.Parameter.VALUES;
import static io.kadmos.http.common.Parameter.WAIT;
import static io.kadmos.http.common.Parameter.WRITES;
import static io.kadmos.http.common.ParameterRules.accepts;
import static io.kadmos.http.common.ParameterRules.reads;
import static io.kadmos.http.common.ParameterRules.unchecked;

import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Optional;
import org.springframework.web.servlet.HandlerMapping;

/**
 * The table of the query parameters that each route and method honours or ignores. A request belongs to the first row
 * that matches it, and GET includes HEAD. A row refuses every name that it does not list, so that no misspelt guard or
 * condition is dropped. Only the reads of one key or file ignore other names.
 */
@SuppressWarnings("ImmutableEnumChecker") // the lists and the rules are unmodifiable
public enum HttpEndpoint {

    /** A change stream of a prefix. */
    WATCH_PREFIX("GET", "/kv/", accepts(FOLLOW, PREFIX, VALUES, INITIAL, RESET, SINCE, LAST_EVENT_ID).when(FOLLOW)),
    /** A page of a history. */
    READ_HISTORY("GET", "/kv/", accepts(HISTORY, AFTER).when(HISTORY)),
    /** The latest writes of a key. */
    READ_WRITES("GET", "/kv/", accepts(WRITES).when(WRITES)),
    /** A listing or a snapshot. */
    LIST("GET", "/kv/", accepts(PREFIX, AFTER, BEFORE, DELIMITER, LIMIT, VALUES, CONSISTENCY, WAIT, FOLLOW)),
    /** A batch. */
    BATCH("POST", "/kv/", accepts()),
    /** A change stream of one key. */
    WATCH_KEY("GET", "/kv/{key}", reads(FOLLOW, VALUES, INITIAL, RESET, SINCE, LAST_EVENT_ID).when(FOLLOW)),
    /** A read or a long poll. */
    READ("GET", "/kv/{key}", reads(CONSISTENCY, WAIT, FOLLOW, KEEP_ENCODED)),
    /** A write of a value. */
    PUT("PUT", "/kv/{key}", accepts(TTL, LOCK_KEY, HOLDER_ID).ignores(CONSISTENCY)),
    /** A POST with a function. */
    UPDATE("POST", "/kv/{key}", accepts(ADD, APPEND, TOUCH, TTL, INITIAL_TTL, LOCK_KEY, HOLDER_ID)
            .when(ADD, APPEND, TOUCH).ignores(CONSISTENCY)),
    /** The renewal of a lease. */
    RENEW_LEASE("POST", "/kv/{key}", accepts(RENEW, TTL).when(RENEW).ignores(CONSISTENCY)),
    /** The release of a lease. */
    RELEASE_LEASE("POST", "/kv/{key}", accepts(UNLOCK).when(UNLOCK).ignores(TTL, CONSISTENCY)),
    /** The acquisition of a lock by a client that cannot send LOCK. */
    ACQUIRE_BY_POST("POST", "/kv/{key}", accepts(LOCK, LEASE, WAIT, TTL).when(LOCK).ignores(CONSISTENCY)),
    /** A POST without a function. */
    PLAIN_POST("POST", "/kv/{key}", accepts(TTL, LOCK_KEY, HOLDER_ID)),
    /** A JSON merge patch. */
    PATCH("PATCH", "/kv/{key}", accepts(TTL, LOCK_KEY, HOLDER_ID).ignores(CONSISTENCY)),
    /** The deletion of one key. */
    DELETE("DELETE", "/kv/{key}", accepts(LOCK_KEY, HOLDER_ID).ignores(CONSISTENCY)),
    /** A copy or move of one key. */
    TRANSFER("COPY MOVE", "/kv/{key}", accepts(TTL, REPLACES).ignores(CONSISTENCY)),
    /** The acquisition of a lock. */
    ACQUIRE_LOCK("LOCK", "/kv/{key}", accepts(TTL, LEASE, WAIT).ignores(CONSISTENCY)),
    /** The release of a lock. It ignores "ttl", so that one URL serves LOCK and UNLOCK. */
    RELEASE_LOCK("UNLOCK", "/kv/{key}", accepts().ignores(TTL, CONSISTENCY)),
    /** The properties of a key or a folder. */
    PROPERTIES("PROPFIND", "/kv/{key}", reads()),
    /** A new folder, which needs no key under {@code /kv/} and so stores nothing. */
    MAKE_FOLDER("MKCOL", "/kv/{key}", accepts()),
    /** The methods of a key. A browser sends the query of the request that follows. */
    KEY_OPTIONS("OPTIONS", "/kv/{key}", unchecked()),
    /** WebDAV that changes nothing. PROPPATCH stores no property. */
    DAV_READ("GET PROPFIND PROPPATCH OPTIONS", "/dav/{key}", reads()),
    /** A write of files or folders. Terraform adds "ID" to the address of its state. */
    DAV_WRITE("PUT DELETE MKCOL COPY MOVE", "/dav/{key}", accepts().ignores(HOLDER_ID)),
    /** A transaction. */
    TRANSACTION("POST", "/txn", accepts()),
    /** The reports that have no parameter. */
    STATUS("GET", "/cluster /cluster/nodes /cluster/files /cluster/usage /cluster/events /auth/whoami /demo",
            accepts()),
    /** The reports on one node. */
    NODE_STATUS("GET", "/cluster/routing-table /cluster/stop-check /cluster/drain", accepts(NODE)),
    /** The reports on one key. */
    KEY_STATUS("GET", "/cluster/placement /cluster/explain", accepts(KEY)),
    /** A Kademlia lookup. */
    LOOKUP("GET", "/cluster/lookup", accepts(KEY, ID)),
    /** A replication check. */
    REPLICATION("GET", "/cluster/replication", accepts(ID)),
    /** The list of corrupt values. */
    DAMAGED("GET", "/cluster/damaged", accepts(FROM)),
    /** A backup. */
    EXPORT("GET", "/cluster/export", accepts(PARTIAL, PREFIX, INCLUDE_CACHES, REPORT_CONSISTENCY)),
    /** A restore. */
    IMPORT("POST", "/cluster/import", accepts(EXISTING, KEYS_ONLY)),
    /** The removal of this node. */
    DRAIN("POST", "/cluster/drain", accepts(NODE)),
    /** A recovery that may lose data, or without "confirm" its plan. */
    RECOVERY("POST", "/cluster/recover /cluster/damaged /cluster/nodes/{id}/give-up", accepts(CONFIRM)),
    /** The stored tokens or policies. */
    STORED_ACCESS("GET", "/cluster/tokens /cluster/policies", accepts()),
    /** The addition of a token. */
    ADD_TOKEN("PUT", "/cluster/tokens/{name}", accepts()),
    /** The revocation of a token. */
    REVOKE_TOKEN("DELETE", "/cluster/tokens/{name}", accepts(ALLOW_SELF)),
    /** New stored policies. */
    APPLY_POLICIES("PUT", "/cluster/policies", accepts(PRUNE, REPLACE_FILES)),
    /** The return to the policies files. */
    RESET_POLICIES("DELETE", "/cluster/policies", accepts(PRUNE)),
    /** A new session, which no node stores. */
    SESSION("POST", "/auth/session", accepts()),
    /** More nodes for the demo. */
    ADD_DEMO_NODES("POST", "/demo/nodes", accepts(COUNT)),
    /** A change of one node of the demo. */
    CHANGE_DEMO_NODE("POST", "/demo/nodes/{name}/stop /demo/nodes/{name}/start /demo/nodes/{name}/drain", accepts()),
    /** The OpenAPI document. */
    API_DOCUMENT("GET", "/v3/api-docs", unchecked());

    private static final List<HttpEndpoint> ROWS = List.of(values());

    private final List<String> methods;
    private final List<String> routes;
    private final ParameterRules rules;

    HttpEndpoint(String methods, String routes, ParameterRules rules) {
        this.methods = List.of(methods.split(" "));
        this.routes = List.of(routes.split(" "));
        this.rules = rules;
    }

    /**
     * The row of a request; empty if its path or method is unknown.
     *
     * @throws io.kadmos.problem.Problem if the query cannot be decoded
     */
    public static Optional<HttpEndpoint> of(HttpServletRequest request) {
        String method = "HEAD".equals(request.getMethod()) ? "GET" : request.getMethod();
        String path = request.getAttribute(HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE) instanceof String pattern
                ? pattern
                : request.getRequestURI();
        if (method == null || path == null) { // the web server could not parse the request line
            return Optional.empty();
        }
        Query query = Query.of(request);
        for (HttpEndpoint each : ROWS) {
            if (each.methods.contains(method) && each.serves(path, request.getServletPath())
                    && each.rules.selects(query)) {
                return Optional.of(each);
            }
        }
        return Optional.empty();
    }

    /** A servlet also receives raw paths without its prefix, such as {@code /%6bv/a}, and reports their keys. */
    private boolean serves(String path, String servlet) {
        return switch (routes.getFirst()) {
            case "/kv/{key}" -> path.startsWith(KeyPath.PREFIX) || "/kv".equals(servlet);
            case "/dav/{key}" -> KeyPath.isOfWebDav(path) || "/dav".equals(servlet);
            default -> routes.contains(path);
        };
    }

    /**
     * Checks the query of a request.
     *
     * @throws io.kadmos.problem.Problem if the handler would mislead the client
     */
    public void check(HttpServletRequest request) {
        if (request.getQueryString() != null && rules.others() != ParameterRules.Others.UNCHECKED) {
            new QueryCheck(this, Query.of(request)).run();
        }
        boolean mayWrite = rules.others() == ParameterRules.Others.REFUSED && !methods.contains("GET");
        if (mayWrite && this != RENEW_LEASE && this != RELEASE_LEASE && !rules.honoured().contains(LEASE)) {
            QueryCheck.refuseLeaseHeader(request);
        }
    }

    /** What this endpoint does with a parameter. */
    public ParameterHandling treatment(Parameter parameter) {
        return QueryCheck.handling(rules, parameter.text());
    }

    public List<String> methods() {
        return methods;
    }

    public List<String> routes() {
        return routes;
    }

    ParameterRules rules() {
        return rules;
    }
}
