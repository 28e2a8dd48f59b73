package io.kadmos.http.common;

import static io.kadmos.http.common.Parameter.ADD;
import static io.kadmos.http.common.Parameter.AFTER;
import static io.kadmos.http.common.Parameter.APPEND;
import static io.kadmos.http.common.Parameter.BEFORE;
import static io.kadmos.http.common.Parameter.CONFIRM;
import static io.kadmos.http.common.Parameter.CONSISTENCY;
import static io.kadmos.http.common.Parameter.COUNT;
import static io.kadmos.http.common.Parameter.DELIMITER;
import static io.kadmos.http.common.Parameter.EXISTING;
import static io.kadmos.http.common.Parameter.FOLLOW;
import static io.kadmos.http.common.Parameter.FROM;
import static io.kadmos.http.common.Parameter.HOLDER_ID;
import static io.kadmos.http.common.Parameter.ID;
import static io.kadmos.http.common.Parameter.INCLUDE_CACHES;
import static io.kadmos.http.common.Parameter.INITIAL;
import static io.kadmos.http.common.Parameter.INITIAL_TTL;
import static io.kadmos.http.common.Parameter.KEEP_ENCODED;
import static io.kadmos.http.common.Parameter.KEY;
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
import static io.kadmos.http.common.Parameter.REPLACE_FILES;
import static io.kadmos.http.common.Parameter.REPORT_CONSISTENCY;
import static io.kadmos.http.common.Parameter.RESET;
import static io.kadmos.http.common.Parameter.SINCE;
import static io.kadmos.http.common.Parameter.TOUCH;
import static io.kadmos.http.common.Parameter.TTL;
import static io.kadmos.http.common.Parameter.UNLOCK;
import static io.kadmos.http.common.Parameter.VALUES;
import static io.kadmos.http.common.Parameter.WAIT;
import static io.kadmos.http.common.ParameterRules.reads;
import static io.kadmos.http.common.ParameterRules.writes;

import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Optional;
import org.springframework.web.servlet.HandlerMapping;

/**
 * The table of the query parameters that each route and method honours, refuses or ignores. A request belongs to the
 * first row that matches it, and GET includes HEAD. The role of a {@link Parameter} decides for a row that does not
 * list it, so a new parameter is declared once and added to the rows that honour it. Names that Kadmos does not know
 * are ignored, except for near misses and {@link ForeignParameters}.
 */
@SuppressWarnings("ImmutableEnumChecker") // the lists and the rules are unmodifiable
public enum HttpEndpoint {

    /** A change stream of a prefix. */
    WATCH_PREFIX("GET", "/kv/", reads().when(FOLLOW).honours(FOLLOW, PREFIX, VALUES, RESET, SINCE, LAST_EVENT_ID)
            .honoursExactly(INITIAL).refuses(CONSISTENCY)),
    /** A listing or a snapshot. */
    LIST("GET", "/kv/", reads().honours(PREFIX, AFTER, DELIMITER, LIMIT, FOLLOW)
            .honoursExactly(VALUES, BEFORE, CONSISTENCY, WAIT)),
    /** Any batch, before its lines have been read. */
    BATCH("POST", "/kv/", reads().refuses(CONSISTENCY, LEASE)),
    /** A put or delete in a batch, which is refused in its own result. Only the handler can select this row. */
    BATCH_WRITE("POST", "/kv/", writes().refuses(CONSISTENCY)),
    /** A change stream of one key. */
    WATCH_KEY("GET", "/kv/{key}", reads().when(FOLLOW).honours(FOLLOW, VALUES, RESET, SINCE, LAST_EVENT_ID)
            .honoursExactly(INITIAL).refuses(CONSISTENCY)),
    /** A read or a long poll. It ignores "ttl", so that one URL serves to write a key and to read it. */
    READ("GET", "/kv/{key}", reads().honours(CONSISTENCY, WAIT, FOLLOW).honoursExactly(KEEP_ENCODED).ignores(TTL)),
    /** A write of a value. */
    PUT("PUT", "/kv/{key}", writes().honours(TTL).honoursExactly(LOCK_KEY, HOLDER_ID).ignores(CONSISTENCY)),
    /** A POST with a function. */
    UPDATE("POST", "/kv/{key}", writes().when(ADD, APPEND, TOUCH).honours(ADD, APPEND, TOUCH, TTL, INITIAL_TTL)
            .honoursExactly(LOCK_KEY, HOLDER_ID).ignores(CONSISTENCY)),
    /** The renewal of a lease. */
    RENEW_LEASE("POST", "/kv/{key}", writes().when(RENEW).honours(RENEW, UNLOCK, TTL).ignores(CONSISTENCY)),
    /** The release of a lease. */
    RELEASE_LEASE("POST", "/kv/{key}", writes().when(UNLOCK).honours(RENEW, UNLOCK).ignores(TTL, CONSISTENCY)),
    /** The acquisition of a lock by a client that cannot send LOCK. */
    ACQUIRE_BY_POST("POST", "/kv/{key}", writes().when(LOCK).honours(LOCK, LEASE, WAIT, TTL).ignores(CONSISTENCY)),
    /** A POST without a function. It refuses all other names, so that {@code ?apend} overwrites nothing. */
    PLAIN_POST("POST", "/kv/{key}", writes().honours(TTL).honoursExactly(LOCK_KEY, HOLDER_ID)),
    /** A JSON merge patch. */
    PATCH("PATCH", "/kv/{key}", writes().honours(TTL).honoursExactly(LOCK_KEY, HOLDER_ID).ignores(CONSISTENCY)),
    /** The deletion of one key. */
    DELETE("DELETE", "/kv/{key}", writes().honoursExactly(LOCK_KEY, HOLDER_ID).ignores(CONSISTENCY)),
    /** A copy or move of one key. */
    TRANSFER("COPY MOVE", "/kv/{key}", writes().honours(TTL).ignores(CONSISTENCY)),
    /** The acquisition of a lock. */
    ACQUIRE_LOCK("LOCK", "/kv/{key}", writes().honours(TTL).honoursExactly(LEASE, WAIT).ignores(CONSISTENCY)),
    /** The release of a lock. It ignores "ttl", so that one URL serves LOCK and UNLOCK. */
    RELEASE_LOCK("UNLOCK", "/kv/{key}", writes().ignores(TTL, CONSISTENCY)),
    /** The properties of a key or a folder. */
    PROPERTIES("PROPFIND", "/kv/{key}", reads()),
    /** A new folder, which needs no key under {@code /kv/} and so stores nothing. */
    MAKE_FOLDER("MKCOL", "/kv/{key}", reads().refuses(LEASE)),
    /** The methods of a key. A browser sends the query of the request that follows. */
    KEY_OPTIONS("OPTIONS", "/kv/{key}", reads().ignoresAll()),
    /** WebDAV that changes nothing. PROPPATCH stores no property. */
    DAV_READ("GET PROPFIND PROPPATCH OPTIONS", "/dav/{key}", reads().refuses(CONSISTENCY)),
    /** A write of files or folders. */
    DAV_WRITE("PUT DELETE MKCOL COPY MOVE", "/dav/{key}", writes().refuses(CONSISTENCY, BEFORE)),
    /** Any transaction, before its body has been read. */
    TRANSACTION("POST", "/txn", reads().refuses(CONSISTENCY, LEASE)),
    /** A transaction whose body has a write. Only its handler can select this row. */
    WRITING_TRANSACTION("POST", "/txn", writes().refuses(CONSISTENCY)),
    /** The reports that have no parameter. */
    STATUS("GET", "/cluster /cluster/nodes /cluster/files /cluster/usage /cluster/events /auth/whoami /demo", reads()),
    /** The reports on one node. */
    NODE_STATUS("GET", "/cluster/routing-table /cluster/stop-check /cluster/drain", reads().honours(NODE)),
    /** The reports on one key. */
    KEY_STATUS("GET", "/cluster/placement /cluster/explain", reads().honours(KEY)),
    /** A Kademlia lookup. */
    LOOKUP("GET", "/cluster/lookup", reads().honours(KEY, ID)),
    /** A replication check. */
    REPLICATION("GET", "/cluster/replication", reads().honours(ID)),
    /** The list of corrupt values. */
    DAMAGED("GET", "/cluster/damaged", reads().honours(FROM)),
    /** A backup. */
    EXPORT("GET", "/cluster/export",
            reads().honours(PARTIAL, PREFIX, INCLUDE_CACHES).honoursExactly(REPORT_CONSISTENCY)),
    /** A restore. */
    IMPORT("POST", "/cluster/import", writes().honours(EXISTING)),
    /** The removal of this node. */
    DRAIN("POST", "/cluster/drain", writes().honours(NODE)),
    /** A recovery that may lose data. */
    CONFIRMED_RECOVERY("POST", "/cluster/recover /cluster/damaged /cluster/nodes/{id}/give-up",
            writes().when(CONFIRM).honours(CONFIRM)),
    /** The plan of such a recovery. */
    RECOVERY_PLAN("POST", "/cluster/recover /cluster/damaged /cluster/nodes/{id}/give-up", reads().honours(CONFIRM)),
    /** The stored tokens or policies. */
    STORED_ACCESS("GET", "/cluster/tokens /cluster/policies", reads()),
    /** The addition or revocation of a token. */
    CHANGE_TOKEN("PUT DELETE", "/cluster/tokens/{name}", writes()),
    /** New stored policies. */
    APPLY_POLICIES("PUT", "/cluster/policies", writes().honours(PRUNE, REPLACE_FILES)),
    /** The return to the policies files. */
    RESET_POLICIES("DELETE", "/cluster/policies", writes().honours(PRUNE)),
    /** A new session, which no node stores. */
    SESSION("POST", "/auth/session", reads()),
    /** More nodes for the demo. */
    ADD_DEMO_NODES("POST", "/demo/nodes", writes().honours(COUNT)),
    /** A change of one node of the demo. */
    CHANGE_DEMO_NODE("POST", "/demo/nodes/{name}/stop /demo/nodes/{name}/start /demo/nodes/{name}/drain", writes()),
    /** The OpenAPI document. */
    API_DOCUMENT("GET", "/v3/api-docs", reads().ignoresAll());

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
        if (request.getQueryString() != null && !rules.isUnchecked()) {
            new QueryCheck(this, Query.of(request)).run(request);
        }
        if (rules.isWrite() && treatment(LEASE) != ParameterHandling.HONOURED
                && treatment(RENEW) != ParameterHandling.HONOURED) {
            QueryCheck.refuseLeaseHeader(request);
        }
    }

    /** What this endpoint does with a parameter. */
    public ParameterHandling treatment(Parameter parameter) {
        ParameterHandling listed = rules.listed().get(parameter);
        if (listed != null) {
            return listed;
        }
        boolean isMisspelling = ParameterNames.meant(parameter.text(), rules.spelled()).isPresent();
        boolean isRefused = isMisspelling || this == PLAIN_POST || switch (parameter.role()) {
            case EFFECT -> !rules.isUnchecked();
            case TARGET -> isAdministrative();
            case GUARD, LEASE -> rules.isWrite();
            case HARMLESS -> false;
        };
        return isRefused ? ParameterHandling.REFUSED : ParameterHandling.IGNORED;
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

    boolean isAdministrative() {
        String route = routes.getFirst();
        return route.startsWith("/cluster") || route.startsWith("/auth") || route.startsWith("/demo");
    }
}
