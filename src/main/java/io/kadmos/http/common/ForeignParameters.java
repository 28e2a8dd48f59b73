package io.kadmos.http.common;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * Rejects the query parameters with which clients of Consul, etcd, Cloudflare KV and Kubernetes change what a write
 * does. Ignoring one would acknowledge a write without its condition, recursion, expiry or atomicity, or apply a dry
 * run. Also rejects the ranges, pages and orders of other stores on a listing, whose client might delete the keys
 * that it did not ask for. A parameter stays ignored on a request that it would not change. Stateless.
 */
final class ForeignParameters {

    private static final Set<String> READS = Set.of("GET", "HEAD", "PROPFIND", "OPTIONS");
    private static final Set<String> WITHOUT_EXPIRY = Set.of("DELETE", "UNLOCK", "PROPPATCH");
    private static final Set<String> OFF = Set.of("false", "0");
    private static final Set<String> ON = Set.of("", "true", "1");

    private static final String CONDITION = "send the header \"If-Match\" with the key's ETag, or \"If-None-Match: *\""
            + " to create a key";
    private static final String EXPIRY = "use a duration such as ?ttl=60s, under /kv/";
    private static final String ASCENDING = "keys are listed in ascending order, so limit the range with ?after=KEY and"
            + " ?before=KEY, or give newer keys names that sort first";
    private static final String NEXT_PAGE = "pass the \"next\" of the previous page as ?after=";

    private ForeignParameters() {}

    /**
     * Checks a name that the endpoint does not honour.
     *
     * @throws Problem that names the equivalent request
     */
    static void check(String name, HttpEndpoint endpoint, HttpServletRequest request) {
        Query query = Query.of(request);
        String advice = null;
        if (ParameterNames.normalized(name).equals("dryrun")) {
            advice = when(endpoint.rules().isWrite() && !is(OFF, name, query), "Kadmos has no dry run, so send the"
                    + " request without the parameter only if it should take effect");
        } else if (endpoint == HttpEndpoint.LIST) {
            advice = listingAdvice(name, query);
        } else if (!READS.contains(request.getMethod())
                && (!endpoint.isAdministrative() || endpoint == HttpEndpoint.IMPORT)) {
            advice = advice(name, query, request);
        }
        if (advice != null) {
            throw new Problem(Kind.BAD_REQUEST, "the query parameter \"" + name + "\" is not supported; " + advice);
        }
    }

    /** What to send instead; null if ignoring the parameter changes nothing. */
    private static @Nullable String advice(String name, Query query, HttpServletRequest request) {
        String method = request.getMethod();
        boolean stores = method.equals("PUT") || method.equals("POST");
        return switch (ParameterNames.normalized(name)) {
            case "cas", "prevvalue" -> CONDITION;
            case "previndex" -> when(!is(OFF, name, query), CONDITION);
            case "prevexist" -> "send the header \"If-Match: *\" for true, or \"If-None-Match: *\" for false";
            case "acquire", "release" -> when(stores, "use the methods LOCK and UNLOCK, under /kv/; to release a lease,"
                    + " POST ?unlock=LEASE");
            case "flags" -> when(stores && !is(OFF, name, query), "store flags in the value or in its Content-Type");
            case "recurse", "recursive" -> when(method.equals("DELETE") && !KeyPath.isOfWebDav(request)
                    && !is(OFF, name, query), "delete a folder with DELETE /dav/{folder}/");
            case "dir" -> when(stores && is(ON, name, query), "create a folder with MKCOL /dav/{folder}/");
            case "refresh" -> when(stores && is(ON, name, query), "renew a key with POST ?touch&ttl=60s, under /kv/");
            case "value" -> when(method.equals("PUT") && request.getContentLengthLong() <= 0
                    && request.getHeader("Transfer-Encoding") == null, "send the value as the request body");
            case "expiration", "expirationttl" -> when(!WITHOUT_EXPIRY.contains(method), EXPIRY);
            case "lease" -> when(!WITHOUT_EXPIRY.contains(method) && !method.equals("LOCK"),
                    "to guard a write, " + QueryCheck.LEASE_ADVICE + "; for an expiry, " + EXPIRY);
            case "atomic" -> when(request.getRequestURI().equals(KeyPath.PREFIX) && !is(OFF, name, query),
                    "a batch is not atomic, so send a transaction to POST /txn");
            default -> null;
        };
    }

    private static @Nullable String listingAdvice(String name, Query query) {
        return switch (ParameterNames.normalized(name)) {
            case "reverse" -> when(!is(OFF, name, query), ASCENDING);
            case "start", "startafter" -> "use ?after=KEY, which excludes that key";
            case "end" -> "use ?before=KEY, which excludes that key";
            case "offset" -> when(!query.once(name).orElseThrow().matches("0*"), NEXT_PAGE);
            default -> ForeignPaging.asksForLaterPage(name, query)
                    ? NEXT_PAGE
                    : when(ForeignPaging.asksForDescendingOrder(name, query), ASCENDING);
        };
    }

    private static boolean is(Set<String> values, String name, Query query) {
        return values.contains(query.once(name).orElseThrow().toLowerCase(Locale.ROOT));
    }

    private static @Nullable String when(boolean changesTheWrite, String advice) {
        return changesTheWrite ? advice : null;
    }
}
