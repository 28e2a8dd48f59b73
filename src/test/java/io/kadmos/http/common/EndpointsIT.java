package io.kadmos.http.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.type.filter.AnnotationTypeFilter;
import org.springframework.stereotype.Controller;
import org.springframework.util.ClassUtils;
import org.springframework.web.bind.annotation.RequestMapping;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.access.AuditLog;
import io.kadmos.http.RunningGateway;

/** Crosses every route and method with every parameter, and compares what a node does with {@link HttpEndpoint}. */
@Tag("long")
final class EndpointsIT {

    private static final String NO_ID = "0".repeat(40);
    private static final String LEASE = "0123456789abcdef";
    private static final String LOST_LOCK = "lockKey=lock&ID=alice";
    private static final Queue<String> AUDIT = new ConcurrentLinkedQueue<>();

    @AutoClose
    private static RunningGateway node;

    /** A valid request. Its query selects the endpoint, and may have the placeholder LEASE. */
    record Sample(HttpEndpoint endpoint, String method, String route, String query, String body) {

        /** Sends the request with further parameters, when the key "k" has the value 1 and "copy" is absent. */
        Effect send(String more) {
            node.send("POST", "/txn", "{\"then\":[{\"delete\":\"k\"},{\"delete\":\"copy\"},{\"delete\":\"copy/\"}]}");
            String lease = "";
            if (query.contains("LEASE") || endpoint == HttpEndpoint.RELEASE_LOCK) {
                lease = node.send("LOCK", "/kv/k?lease", "1").headers().firstValue("Kadmos-Lease").orElseThrow();
            } else if (endpoint != HttpEndpoint.ACQUIRE_LOCK && endpoint != HttpEndpoint.ACQUIRE_BY_POST) {
                node.put("/kv/k", "1");
            }
            String before = keys();
            Effect response = exchange(route.replace("{key}", method.equals("MKCOL") ? "copy/" : "k")
                    .replace("{id}", NO_ID).replace("{name}", "a") + "?" + query.replace("LEASE", lease) + "&" + more);
            String after = keys();
            return new Effect(response.status(), response.refusal(),
                    after.equals(before) ? "" : after.replaceAll("\"(etag|expiresAt)\":\"[^\"]*\"|lease=\\w+", "$1"));
        }

        private Effect exchange(String target) {
            if (method.equals("GET") && (query.equals("follow") || route.equals("/cluster/events"))) {
                HttpResponse<Stream<String>> stream = node.lines(target);
                try (Stream<String> lines = stream.body()) {
                    return new Effect(stream.statusCode(),
                            stream.statusCode() == 400 ? lines.collect(Collectors.joining()) : "", "");
                }
            }
            String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/x-ndjson";
            HttpResponse<String> response = node.send(method, target, body, "Content-Type: " + type, "Depth: 0",
                    "Destination: " + route.replace("{key}", "copy"));
            int status = response.statusCode();
            return new Effect(status, status == 400 ? response.body() : "", "");
        }

        private static String keys() {
            return node.send("POST", "/kv/", "{\"get\":\"k\"}\n{\"get\":\"copy\"}\n{\"get\":\"copy/\"}",
                    "Content-Type: application/x-ndjson").body();
        }
    }

    /** What a client observes. The text of the keys is empty if they are unchanged. */
    record Effect(int status, String refusal, String keys) {}

    @BeforeAll
    static void start() {
        node = RunningGateway.startWith(AuditLog.class, new AuditLog(AuditLog.Level.ALL, "alone", AUDIT::add));
        node.put("/kv/lock", "{\"ID\":\"bob\"}");
        // With stored policies, a reset is refused, and takes no time.
        node.put("/cluster/policies", "policies: [{prefix: kept/, history: {prefix: old/, keep: 1d}}]");
    }

    /** A node has no routes of the demo, whose rows are applied by the interceptor of {@code /cluster}. */
    static Stream<Sample> samples() {
        return Stream.of(HttpEndpoint.values()).flatMap(endpoint -> endpoint.methods().stream()
                .flatMap(method -> method.equals("GET") ? Stream.of("GET", "HEAD") : Stream.of(method))
                .flatMap(method -> endpoint.routes().stream().filter(route -> !route.startsWith("/demo"))
                        .flatMap(route -> queries(endpoint)
                                .map(query -> new Sample(endpoint, method, route, query, body(endpoint, method,
                                        query))))));
    }

    private static Stream<String> queries(HttpEndpoint endpoint) {
        return switch (endpoint) {
            case WATCH_PREFIX, WATCH_KEY -> Stream.of("follow");
            case READ_HISTORY -> Stream.of("history=old/");
            case READ_WRITES -> Stream.of("writes=k");
            case UPDATE -> Stream.of("add=1", "append", "touch&ttl=2h");
            case ACQUIRE_BY_POST -> Stream.of("lock");
            case RENEW_LEASE -> Stream.of("renew=LEASE&ttl=2h");
            case RELEASE_LEASE -> Stream.of("unlock=LEASE");
            case KEY_STATUS, LOOKUP -> Stream.of("key=k");
            case DAMAGED -> Stream.of("from=4095");
            case DRAIN -> Stream.of("node=other"); // the node must stay
            case RECOVERY -> Stream.of("", "confirm=" + NO_ID);
            default -> Stream.of("");
        };
    }

    private static String body(HttpEndpoint endpoint, String method, String query) {
        return switch (endpoint) {
            case BATCH -> "{\"delete\":\"k\"}";
            case TRANSACTION -> "{\"then\":[{\"delete\":\"k\"}]}";
            case IMPORT -> """
                    {"kadmos":1,"cluster":"c","clusterId":"","startedAt":"2026-01-01T00:00:00Z"}
                    {"key":"k","contentType":"text/plain","value":"Mg=="}
                    {"keys":1}""";
            case APPLY_POLICIES -> "policies: []";
            case PLAIN_POST, PATCH, ACQUIRE_LOCK, ACQUIRE_BY_POST -> "2";
            default -> method.equals("PUT") || query.equals("append") ? "2" : "";
        };
    }

    /** A query in which the parameter asks for something. */
    private static String asking(Parameter parameter) {
        return switch (parameter) {
            case LOCK_KEY -> LOST_LOCK;
            case LEASE, RENEW, UNLOCK -> parameter.text() + "=" + LEASE;
            case CONSISTENCY -> "consistency=local";
            default -> parameter.text() + "=1";
        };
    }

    @ParameterizedTest
    @MethodSource("samples")
    void treatsEveryParameterAsTheTableSays(Sample sample) {
        Effect plain = sample.send("");
        SoftAssertions softly = new SoftAssertions();
        for (Parameter parameter : Parameter.values()) {
            ParameterHandling treatment = sample.endpoint().treatment(parameter);
            String name = parameter.text();
            if (treatment == ParameterHandling.IGNORED) {
                softly.assertThat(sample.send(asking(parameter))).as("ignores " + name).isEqualTo(plain);
            } else if (treatment == ParameterHandling.REFUSED && !selectsAnotherRow(sample, parameter)) {
                Effect refused = sample.send(asking(parameter));
                softly.assertThat(refused).as("refuses " + name).returns(400, Effect::status).returns("", Effect::keys);
                if (!sample.method().equals("HEAD")) {
                    softly.assertThat(refused.refusal()).as("names " + name).contains(name);
                }
            } else if (treatment == ParameterHandling.HONOURED && plain.status() != 405) {
                // Only a handler that reads a parameter notices that it is repeated.
                String query = parameter == Parameter.HOLDER_ID ? LOST_LOCK : asking(parameter);
                Effect repeated = sample.send(query + "&" + query);
                softly.assertThat(repeated.status()).as("reads " + name).isIn(400, 405);
                softly.assertThat(repeated.refusal()).as("reads " + name).doesNotContain("name of a query parameter");
            }
        }
        softly.assertAll();
    }

    private static boolean selectsAnotherRow(Sample sample, Parameter parameter) {
        if (sample.route().equals("/kv/") && !sample.method().equals("POST")
                && List.of(Parameter.FOLLOW, Parameter.HISTORY, Parameter.WRITES).contains(parameter)) {
            return sample.endpoint() != HttpEndpoint.WATCH_PREFIX;
        }
        if (parameter == Parameter.LOCK) {
            return sample.endpoint() == HttpEndpoint.PLAIN_POST;
        }
        return (sample.endpoint() == HttpEndpoint.PLAIN_POST || sample.endpoint() == HttpEndpoint.ACQUIRE_BY_POST
                || sample.query().contains("LEASE"))
                && List.of(Parameter.ADD, Parameter.APPEND, Parameter.TOUCH, Parameter.RENEW, Parameter.UNLOCK)
                        .contains(parameter);
    }

    /** Does not rely on the table: whether a request is a write follows from what it does to the keys. */
    @ParameterizedTest
    @MethodSource("samples")
    void noWriteDropsAGuardOrAnUnknownParameter(Sample sample) {
        Effect plain = sample.send("");
        boolean changesKeys = !plain.keys().isEmpty();
        boolean changesNodes = List
                .of(HttpEndpoint.DRAIN, HttpEndpoint.RECOVERY, HttpEndpoint.ADD_TOKEN, HttpEndpoint.REVOKE_TOKEN,
                        HttpEndpoint.APPLY_POLICIES, HttpEndpoint.RESET_POLICIES)
                .contains(sample.endpoint());
        if (changesKeys || changesNodes) {
            for (String query : List.of(LOST_LOCK, "lockkey=lock&ID=alice", "ifMatch=a", "dryRun=true")) {
                Effect effect = sample.send(query);
                assertThat(effect).as(query).isNotEqualTo(plain).returns("", Effect::keys);
                assertThat(effect.status()).as(query).isIn(400, 412);
            }
        }
        for (String query : List.of("consistency=linearizable", "_=1")) {
            assertThat(sample.send(query)).as(query).isEqualTo(plain);
        }
        if (sample.endpoint().treatment(Parameter.LOCK_KEY) == ParameterHandling.HONOURED) {
            for (String ofTerraform : List.of("lockKey=lock&ID=bob", "lockKey=lock", "ID=alice")) {
                assertThat(sample.send(ofTerraform)).as(ofTerraform).isEqualTo(plain);
            }
        }
    }

    @Test
    void theTableHasExactlyTheRoutesAndMethodsOfTheCode() {
        List<String> served = new ArrayList<>(List.of("GET /kv/", "POST /kv/"));
        for (String prefix : List.of("/kv/", "/dav/")) {
            Stream.of(node.bean(Routes.class).methods(prefix).split(", ")).filter(method -> !method.equals("HEAD"))
                    .forEach(method -> served.add(method + " " + prefix + "{key}"));
        }
        var controllers = new ClassPathScanningCandidateComponentProvider(false);
        controllers.addIncludeFilter(new AnnotationTypeFilter(Controller.class));
        controllers.findCandidateComponents("io.kadmos").stream()
                .map(bean -> ClassUtils.resolveClassName(String.valueOf(bean.getBeanClassName()), null))
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .flatMap(
                        method -> AnnotatedElementUtils.findAllMergedAnnotations(method, RequestMapping.class).stream())
                .forEach(mapping -> Stream.of(mapping.method())
                        .forEach(method -> Stream.of(mapping.path()).forEach(path -> served.add(method + " " + path))));

        assertThat(Stream.of(HttpEndpoint.values()).flatMap(endpoint -> endpoint.methods().stream()
                .flatMap(method -> endpoint.routes().stream().map(route -> method + " " + route))).distinct())
                .containsExactlyInAnyOrderElementsOf(served);
    }

    @ParameterizedTest
    @CsvSource({"MKCOL, /kv/?key=b/key, ''", "PROPFIND, /dav/?key=b/key, ''", "PUT, /kv/?prefix=b/, ''",
            "POST, /txn?key=b/key&prefix=b/, ''", "GET, /nowhere?key=b/key, ''", "GET, /cluster/export?key=b/key, ''",
            "GET, /kv/?prefix=a/&key=b/key, a/", "GET, /cluster/placement?key=a/key&prefix=b/, a/key"})
    void theAuditLineNamesOnlyKeysThatTheRequestAddressed(String method, String target, String named) {
        AUDIT.clear();
        node.send(method, target, "");

        JsonNode line = JsonMapper.shared().readTree(await().until(() -> AUDIT.stream()
                .filter(each -> each.contains("\"" + method + "\"")
                        && each.contains("\"path\":\"" + target.substring(0, target.indexOf('?')) + "\""))
                .findFirst(), Optional::isPresent).orElseThrow());
        assertThat(line.path("key").asString("") + line.path("prefix").asString("")).isEqualTo(named);
    }
}
