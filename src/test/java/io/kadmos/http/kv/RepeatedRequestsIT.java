package io.kadmos.http.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;
import io.kadmos.http.common.HttpEndpoint;
import io.kadmos.http.openapi.OpenApiDocument;

/**
 * What each changing operation does when a client repeats it with the same {@code Idempotency-Key}, after its success
 * and another write. A new operation needs a row in {@code repeated-requests.txt}, which describes the format.
 */
@Tag("long")
final class RepeatedRequestsIT {

    private static final Set<String> READS = Set.of("get", "head", "options", "propfind");
    private static final String POLICIES = "policies: [{prefix: once/, write-once: true}]";

    private static RunningGateway gateway;
    private static TokenFile tokens;

    /** The text that replaces {@code $} in the requests of one test. */
    private final String name = UUID.randomUUID().toString();
    private final String key = "Idempotency-Key: " + name;
    private String etag = "";
    private String lease = "";

    enum Treatment {
        /** The repetition reports success. */
        HONORS,
        /** The request gets 400, and changes nothing. */
        REFUSES,
        /** The request has an If-Match instead of the header, which the repetition fails. */
        CONDITION,
        /** The repetition may get any response. */
        HARMLESS
    }

    record Row(Treatment treatment, String operation, List<String> before, String request, List<String> between) {

        @Override
        public String toString() {
            return treatment + " " + request + ", then " + between;
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        tokens = TokenFile.create();
        gateway = RunningGateway.start("--kadmos.http.auth.mode=token", "--kadmos.http.request-deadline=20s",
                "--kadmos.http.auth.tokens-file=" + tokens.path(),
                "--kadmos.policies.file=" + Files.writeString(directory.resolve("policies.yaml"), POLICIES));
    }

    @AfterAll
    static void stop() {
        gateway.close();
        tokens.delete();
    }

    static List<Row> rows() throws IOException {
        List<Row> rows = new ArrayList<>();
        String text = String.join("\n", Files.readAllLines(Path.of("src/test/resources/repeated-requests.txt")));
        for (String block : text.replaceAll("(?m)^#.*\n", "").strip().split("\n\n+", -1)) {
            List<String> lines = block.lines().toList();
            String[] title = lines.getFirst().split(" ", 2);
            int own = lines.indexOf(lines.stream().filter(line -> line.startsWith(">")).findFirst().orElseThrow());
            rows.add(new Row(Treatment.valueOf(title[0]), title[1], lines.subList(1, own), lines.get(own).substring(1),
                    lines.subList(own + 1, lines.size())));
        }
        return rows;
    }

    @Test
    void everyChangingOperationHasARow() throws IOException {
        Stream<String> described = OpenApiDocument.operations().filter(each -> !READS.contains(each.method()))
                .map(Object::toString);
        Stream<String> ofWebDav = Stream.of(HttpEndpoint.values()).filter(row -> row.routes().contains("/dav/{key}"))
                .flatMap(row -> row.methods().stream()).map(method -> method.toLowerCase(Locale.ROOT))
                .filter(method -> !READS.contains(method))
                .flatMap(method -> Stream.of(method + " /dav/file", method + " /dav/folder"))
                .filter(each -> !Set.of("put /dav/folder", "mkcol /dav/file").contains(each)); // no such request exists

        assertThat(rows().stream().map(Row::operation)).hasSameElementsAs(Stream.concat(described, ofWebDav).toList());
    }

    @ParameterizedTest
    @MethodSource("rows")
    void aRepetitionChangesNothing(Row row) {
        if (row.operation.equals("post /cluster/drain")) { // the only node would stay draining
            try (RunningGateway own = RunningGateway.start()) {
                assertThat(own.send("POST", "/cluster/drain", "", key).statusCode()).isEqualTo(202);
                assertThat(own.put("/kv/a", "later").statusCode()).isEqualTo(201);
                assertThat(own.send("POST", "/cluster/drain", "", key).statusCode()).isEqualTo(202);
                assertThat(own.get("/kv/a").body()).isEqualTo("later");
            }
            return;
        }
        row.before.forEach(this::succeeds);
        String request = filled(row.request);
        String atStart = state();
        String[] header = row.treatment == Treatment.CONDITION || request.contains("idempotencyKey")
                ? new String[0]
                : new String[]{key};
        HttpResponse<String> first = send(request, header);
        if (row.treatment == Treatment.REFUSES) {
            assertThat(first.statusCode()).isEqualTo(400);
            assertThat(state()).isEqualTo(atStart);
            return;
        }
        if (row.treatment != Treatment.HARMLESS) {
            assertThat(first.statusCode()).as(first.body()).isBetween(200, 204);
        }
        assertThat(row.between).isNotEmpty().allSatisfy(this::succeeds);
        String expected = state();

        HttpResponse<String> repeated = send(request, header);

        assertThat(state()).isEqualTo(expected);
        switch (row.treatment) {
            case HONORS -> assertThat(repeated.statusCode()).as(repeated.body()).isBetween(200, 204);
            case CONDITION -> assertThat(repeated.statusCode()).as(repeated.body()).isEqualTo(412);
            default -> assertThat(repeated.statusCode()).as(repeated.body()).isLessThan(500);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"MOVE /dav/$/a/ | Destination: /dav/$/b/", "COPY /dav/$/a/ | Destination: /dav/$/b/",
            "DELETE /dav/$/a/", "MKCOL /dav/$/c/", "UNLOCK /kv/$/lock holder"})
    void ignoresAMalformedKeyWhereVersion080IgnoredTheHeader(String request) {
        succeeds("PUT /kv/$/a/x one");
        assertThat(send(filled(request), "Idempotency-Key: not well formed").statusCode()).isBetween(200, 204);
    }

    @Test
    void aRepetitionOfAFolderRequestIsMarkedAndNeedsThePermission() {
        succeeds("PUT /kv/readers/$/a/x one");
        String move = filled("MOVE /dav/readers/$/a/ | Destination: /dav/readers/$/b/");
        assertThat(send(move, key).headers().firstValue("Idempotent-Replayed")).isEmpty();
        assertThat(send(move, key).headers().firstValue("Idempotent-Replayed")).contains("true");

        succeeds("PUT /kv/readers/$/a/y two");
        assertThat(gateway.send("MOVE", filled("/dav/readers/$/a/"), "", filled("Destination: /dav/readers/$/b/"), key,
                TokenFile.READER).statusCode()).isEqualTo(403);
    }

    @Test
    void oneKeyServesTransfersFromDifferentSources() {
        succeeds("PUT /kv/$/a/x one");
        succeeds("PUT /kv/$/b/y two");
        assertThat(send(filled("COPY /dav/$/a/ | Destination: /dav/$/c/"), key).statusCode()).isEqualTo(201);
        assertThat(send(filled("COPY /dav/$/b/ | Destination: /dav/$/c/"), key).statusCode()).isEqualTo(204);
        assertThat(send(filled("GET /kv/$/c/y")).body()).isEqualTo("two");
    }

    @Test
    void theSameBytesKeepTheEtagOfAWriteOnceKeyInEveryAttempt() {
        succeeds("PUT /kv/once/$ one");
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(send(filled("PUT /kv/once/$ one"), key).headers().firstValue("ETag")).contains(etag);
        }
    }

    private void succeeds(String request) {
        HttpResponse<String> response = send(filled(request));
        assertThat(response.statusCode()).as("%s: %s", request, response.body()).isBetween(200, 204);
        etag = response.headers().firstValue("ETag").orElse(etag);
        lease = response.headers().firstValue("Kadmos-Lease").orElse(lease);
    }

    private String filled(String request) {
        String filled = request.strip().replace("$", name).replace("ETAG", etag).replace("LEASE", lease)
                .replace("HASH", name.replace("-", "").repeat(2));
        if (filled.contains("CLUSTER")) {
            filled = filled.replace("CLUSTER",
                    JsonMapper.shared().readTree(send("GET /cluster").body()).findValue("id").asString());
        }
        return filled.contains("BACKUP")
                ? filled.replace("BACKUP", send("GET /cluster/export?prefix=" + name).body())
                : filled;
    }

    private static HttpResponse<String> send(String request, String... more) {
        List<String> parts = List.of(request.split(" \\| "));
        String[] line = parts.getFirst().split(" ", 3);
        return gateway.send(line[0], line[1], line.length > 2 ? line[2] : "",
                Stream.of(parts.subList(1, parts.size()), List.of(more), List.of(TokenFile.ADMIN))
                        .flatMap(List::stream).toArray(String[]::new));
    }

    /** The version of every key of this test, and the stored tokens and policies. */
    private String state() {
        return Stream.of("/kv/?prefix=$", "/kv/?prefix=once/$", "/cluster/tokens", "/cluster/policies")
                .map(path -> send(filled("GET " + path)).body()).toList().toString();
    }
}
