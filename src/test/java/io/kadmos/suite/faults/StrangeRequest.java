package io.kadmos.suite.faults;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A random request as a careless or hostile client might send it. Half of the requests have a valid request line and
 * length, so that they get past the parser; the other half are invalid in several ways at once. The same seed generates
 * the same request.
 *
 * @param text the request, with one character per byte
 */
record StrangeRequest(String text) {

    /** The number of valid entries at the start of each list of request line parts. */
    private static final int RIGHT = 5;
    private static final List<String> METHODS = List.of("GET", "HEAD", "PUT", "DELETE", "POST", "OPTIONS", "TRACE",
            "PATCH", "CONNECT", "get", "PROPFIND", "G T", "");
    /** Omits /cluster/drain, which would actually drain the node. */
    private static final List<String> PATHS = List.of("/kv/", "/kv/", "/kv/", "/kv", "/", "/console/", "/cluster",
            "/cluster/nodes", "/cluster/placement", "/cluster/lookup", "/cluster/explain", "/cluster/routing-table",
            "/cluster/export", "/cluster/import", "/cluster/recover", "/cluster/events", "/v3/api-docs", "/actuator",
            "/actuator/health", "/actuator/health/", "/actuator/health/liveness", "/actuator/info",
            "/actuator/prometheus", "*", "",
            "http://localhost/kv/", "http://other/kv/", "//kv/", "/error");
    private static final List<String> PARTS = List.of("a", "b", "key", "/", "%C3%9F", "//", ".", "..", "../", "..;/",
            ";",
            ";a=b", "%2e%2e", "%252e", "%2f", "%5c", "\\", "%", "%z", "%ff", "\u00c3\u009f", "%00", "%0d%0a",
            " ", "#", "?", "env", "~", "{", "'", "WEB-INF", "readiness", "node", "\t", "\u0000", "%F0%9F%98%80");
    private static final List<String> PARAMETERS = List.of("key=a", "&ttl=1s", "&consistency=local", "&",
            "&existing=keep", "key=", "ttl=", "ttl=99999d", "consistency=x", "id=", "node=", "confirm=",
            "includedNames=", "=", "+", "%", "%ff", "%zz", "a", "\u00ff", "&&", "key=%2e%2e");
    private static final List<String> VERSIONS = List.of(" HTTP/1.1", " HTTP/1.1", " HTTP/1.1", " HTTP/1.1",
            " HTTP/1.0", " HTTP/0.9", " HTTP/2.0", " HTTP/1.", " http/1.1", "", " ");
    private static final List<String> NAMES = List.of("Host", "If-Match", "If-None-Match", "If-Modified-Since",
            "If-Unmodified-Since", "If-Range", "Range", "Content-Range", "Content-Type", "Content-Encoding",
            "Accept", "Accept-Encoding", "Origin", "Sec-Fetch-Site", "Idempotency-Key", "Authorization", "Expect",
            "Upgrade", "Connection", "Cookie", "traceparent", "tracestate", "Forwarded", "X-Forwarded-For",
            "X-Forwarded-Host", "Content-Length", "Transfer-Encoding", "Access-Control-Request-Method", "", "a b", "X");
    private static final List<String> VALUES = List.of("", "*", "\"x\"", "W/\"x\"", "\"", "bytes=0-1", "bytes=9-",
            "bytes=-", "bytes=-99999999999999999999", "Sun, 06 Nov 1994 08:49:37 GMT",
            "Sunday, 06-Nov-94 08:49:37 GMT", "Sun Nov  6 08:49:37 1994", "Sun, 99 Nov 1994 08:49:37 GMT", "text/html",
            "*/*",
            "application/json", "///", "a/b;c=\"", "gzip", "gzip;q=x", "br, gzip", "identity", "null",
            "http://evil.example", "http://localhost", "cross-site", "same-origin", "Bearer x", "100-continue", "h2c",
            "websocket", "close", "keep-alive", "1", "-1", "99999999999999999999", "chunked", "localhost",
            "localhost:x", "[::1]", "a b", "a_b", "\u0001", "\u00ff",
            "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01", "00-0-0-0", "a\r\n b", "x".repeat(9000));
    private static final List<String> BODIES = List.of("", "x", "hello", "{}", "[]", "null", "{\"kadmos\":1}\n",
            "{\"key\":\"a\",\"contentType\":\"a/b\",\"value\":\"!\"}\n", "{\"nodes\":[{\"id\":1}]}", "a=b&c=%zz",
            "\u001f\u008b\b\u0000", "{".repeat(3000), "5\r\nhello\r\n0\r\n\r\n", "zz\r\n");
    private static final int MAX_ITEMS = 4;
    private static final int SELDOM = 8;

    static StrangeRequest draw(RandomGenerator random) {
        boolean right = random.nextBoolean();
        StringBuilder text = new StringBuilder(one(some(METHODS, right), random)).append(' ')
                .append(one(PATHS, random)).append(several(some(PARTS, right), random))
                .append(random.nextBoolean() ? "?" + several(some(PARAMETERS, right), random) : "")
                .append(one(some(VERSIONS, right), random)).append("\r\n");
        if (right || random.nextInt(SELDOM) > 0) {
            text.append("Host: localhost\r\n");
        }
        for (int i = random.nextInt(MAX_ITEMS); i > 0; i--) {
            text.append(one(NAMES, random)).append(": ").append(one(VALUES, random)).append("\r\n");
        }
        String body = one(BODIES, random);
        if (!body.isEmpty() && (right || random.nextInt(SELDOM) > 0)) {
            text.append("Content-Length: ").append(body.length()).append("\r\n");
        }
        text.append("\r\n").append(body);
        if (!right && random.nextInt(SELDOM) == 0) {
            text.setCharAt(random.nextInt(text.length()), (char) random.nextInt(0x100));
        }
        return new StrangeRequest(text.toString());
    }

    byte[] bytes() {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Whether the request names a transfer coding that the node may not support, so 501 is correct (RFC 9112 §6.1). */
    boolean namesTransferCoding() {
        return text.contains("Transfer-Encoding");
    }

    private static List<String> some(List<String> choices, boolean right) {
        return right ? choices.subList(0, RIGHT) : choices;
    }

    private static String several(List<String> choices, RandomGenerator random) {
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(MAX_ITEMS); i > 0; i--) {
            text.append(one(choices, random));
        }
        return text.toString();
    }

    private static String one(List<String> choices, RandomGenerator random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
