package io.kadmos.http.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;

import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;

/** Tests what Terraform, Maven and WebDAV clients send: Basic authentication, locks, POST, digests and folders. */
final class ToolRequestsIT {

    private static final String ADMIN = TokenFile.ADMIN;
    private static final String TEAM = basic("anyone:the-token-of-team");
    private static final String WRITER = basic(":the-token-of-writer");
    private static final String JSON = "Content-Type: application/json";
    private static final String ALICE = "{\"ID\":\"a\",\"Who\":\"alice\"}";
    private static final String BOB = "{\"ID\":\"b\",\"Who\":\"bob\"}";

    private static TokenFile tokens;
    private static RunningGateway gateway;

    @BeforeAll
    static void start() {
        tokens = TokenFile.create();
        tokens.write(TokenFile.token("team", "t/team/", "read, write") + TokenFile.token("writer", "t/", "write"));
        gateway = RunningGateway.start("--kadmos.http.auth.mode=token", "--kadmos.http.max-page-keys=3",
                "--kadmos.http.auth.tokens-file=" + tokens.path());
    }

    @AfterAll
    static void stop() {
        gateway.close();
        tokens.delete();
    }

    @Test
    void theBasicPasswordIsTheToken() {
        assertThat(gateway.get("/kv/t/team/none", TEAM).statusCode()).isEqualTo(404);
        assertThat(gateway.get("/kv/other", TEAM).statusCode()).isEqualTo(403);
        assertThat(gateway.get("/kv/?prefix=t/team/none", TEAM).statusCode()).isEqualTo(200);
        for (String wrong : List.of(basic("the-token-of-team:"), basic("the-token-of-team"), basic("a:b"),
                "Authorization: Basic !!!")) {
            assertThat(gateway.get("/kv/t/team/none", wrong).statusCode()).as(wrong).isEqualTo(401);
        }
    }

    @Test
    void basicIsOfferedExceptToBrowsers() {
        assertThat(gateway.get("/kv/a").headers().allValues("WWW-Authenticate")).containsExactly("Bearer",
                "Basic realm=\"Kadmos\"");
        String mozilla = "User-Agent: Mozilla/5.0";
        for (String browser : List.of("Sec-Fetch-Site: none", "Sec-Fetch-Mode: cors", mozilla + "|Accept-Language: de",
                mozilla + "|Origin: http://127.0.0.1:" + gateway.port("local.server.port"))) {
            assertThat(gateway.get("/kv/a", browser.split("\\|")).headers().allValues("WWW-Authenticate")).as(browser)
                    .containsExactly("Bearer");
        }
    }

    @Test
    void basicIsOfferedToProgramsWithTheUserAgentOfABrowser() {
        String powerShell = "User-Agent: Mozilla/5.0 (Windows NT 10.0; Microsoft Windows 10.0; en-US) PowerShell/7.6.6";
        assertThat(gateway.get("/kv/a", powerShell).headers().allValues("WWW-Authenticate")).hasSize(2);
        assertThat(gateway.send("PROPFIND", "/dav/", "", "User-Agent: Mozilla/5.0", "Accept-Language: de").headers()
                .allValues("WWW-Authenticate")).hasSize(2);
    }

    @Test
    void onlyMavenGetsIts404AsPlainJson() {
        String maven = "User-Agent: Apache-Maven/3.9.16 (Java 17; Linux)";
        assertThat(header(gateway.get("/kv/none", ADMIN, maven), "Content-Type")).isEqualTo("application/json");
        assertThat(header(gateway.get("/kv/none", maven), "Content-Type")).isEqualTo("application/problem+json");
        assertThat(header(gateway.get("/kv/none", ADMIN), "Content-Type")).isEqualTo("application/problem+json");
    }

    @Test
    void aLockExcludesOthersAndCanBeRetried() {
        String lock = "/kv/t/team/lock";
        HttpResponse<String> first = gateway.send("LOCK", lock, ALICE, TEAM, JSON);
        HttpResponse<String> again = gateway.send("LOCK", lock + "?ttl=1h", ALICE, TEAM, JSON);
        assertThat(List.of(first.statusCode(), again.statusCode())).containsOnly(200);
        assertThat(Long.parseLong(header(again, "Kadmos-Fence")))
                .isGreaterThan(Long.parseLong(header(first, "Kadmos-Fence")));
        assertThat(again.headers().firstValue("Kadmos-Expires-At")).isPresent();
        for (String method : List.of("LOCK", "UNLOCK")) {
            HttpResponse<String> refused = gateway.send(method, lock, BOB, TEAM, JSON);
            assertThat(refused.statusCode()).isEqualTo(423);
            assertThat(refused.body()).isEqualTo(ALICE);
        }
        assertThat(status("POST", lock + "?touch&ttl=2h", "", TEAM)).isEqualTo(204);
        assertThat(status("UNLOCK", lock, ALICE, TEAM, "If-Match: " + header(first, "ETag"))).isEqualTo(412);
        assertThat(status("UNLOCK", lock, ALICE, TEAM)).isEqualTo(200);
        assertThat(status("UNLOCK", lock, ALICE, TEAM)).isEqualTo(200);
        assertThat(status("GET", lock, "", TEAM)).isEqualTo(404);
        assertThat(status("LOCK", lock, "", TEAM)).isEqualTo(400);
        assertThat(status("LOCK", lock, BOB, WRITER)).isEqualTo(403);
        assertThat(status("UNLOCK", lock, BOB, WRITER)).isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"ID":"a","x":1}        | {"x":[{}],"ID":"\\u0061"} | 200
            {"ID":7,"x":1}          | {"ID":7}                  | 200
            {"ID":7}                | {"ID":"7"}                | 423
            {"ID":"","x":1}         | {"ID":""}                 | 423
            {"ID":null,"x":1}       | {"ID":null}               | 423
            {"x":{"ID":"a"},"y":1}  | {"x":{"ID":"a"}}          | 423
            {"ID":"a"}              | {"ID":"a"                 | 423
            alice                   | bob                       | 423
            """)
    void unlockComparesTheJsonId(String stored, String sent, int expected) {
        String lock = "/kv/t/team/" + UUID.randomUUID();
        assertThat(status("LOCK", lock, stored, TEAM)).isEqualTo(200);
        assertThat(status("UNLOCK", lock, sent, TEAM)).isEqualTo(expected);
    }

    @Test
    void unlockCannotReplaceTheDeletePermission() {
        String key = "/kv/t/team/forced";
        assertThat(status("LOCK", key, ALICE, TEAM, JSON)).isEqualTo(200);
        String marked = header(gateway.get(key, TEAM), "Content-Type");
        assertThat(gateway.send("UNLOCK", key, "", TEAM).body()).contains("403", "forced unlock");
        assertThat(status("UNLOCK", key, "", ADMIN)).isEqualTo(200);

        assertThat(status("PUT", key, ALICE, TEAM, "Content-Type: " + marked + ";kadmos-lock=1")).isEqualTo(201);
        assertThat(status("LOCK", key, ALICE, TEAM, JSON)).isEqualTo(423);
        assertThat(status("UNLOCK", key, ALICE, TEAM)).isEqualTo(403);
        assertThat(gateway.send("POST", "/kv/", "{\"put\":\"t/team/forced\",\"text\":\"x\",\"contentType\":\"" + marked
                + "\"}", TEAM, "Content-Type: application/x-ndjson").body()).contains("\"status\":204");
        assertThat(status("UNLOCK", key, "x", TEAM)).isEqualTo(403);
        assertThat(status("UNLOCK", key, "y", ADMIN)).isEqualTo(423);
        assertThat(status("UNLOCK", key, "x", ADMIN)).isEqualTo(200);
    }

    /** The smallest state, one that OpenTofu has encrypted, and one that is stored in chunks. */
    static Stream<String> states() {
        return Stream.of("{\"version\":4,\"serial\":1}", "{\"serial\":1,\"lineage\":\"x\",\"encrypted_data\":\"\"}",
                "{\"version\":4,\"serial\":1,\"outputs\":\"" + "x".repeat(2 << 20) + "\"}");
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("states")
    void noLockRequestDestroysAState(String state) {
        String key = "/kv/" + UUID.randomUUID();
        String lock = "{\"ID\":\"a\",\"Operation\":\"OperationTypeApply\"}";
        assertThat(status("PUT", key, state, ADMIN)).isEqualTo(201);
        assertThat(gateway.send("UNLOCK", key, "", ADMIN).body()).contains("409", "lock_address");
        for (String method : List.of("LOCK", "UNLOCK")) {
            assertThat(gateway.send(method, key, lock, ADMIN).body()).contains("423")
                    .containsPattern("\"ID\":\"[^\"]*lock_address");
        }
        assertThat(status("PUT", key, lock, ADMIN, JSON)).isEqualTo(409);
        assertThat(status("POST", key, lock, ADMIN, JSON)).isEqualTo(409);
        assertThat(status("DELETE", key, "", ADMIN, JSON, "Content-MD5: 1B2M2Y8AsgTpgAmY7PhCfg==")).isEqualTo(409);
        assertThat(gateway.get(key, ADMIN).body()).isEqualTo(state);
        assertThat(status("DELETE", key, "", ADMIN, JSON)).isEqualTo(204);
        assertThat(status("PUT", key, lock, ADMIN, JSON)).isEqualTo(201);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "alice", ALICE, "{\"version\":4}", "{\"ID\":1,\"version\":4,\"serial\":1}",
            "{\"version\":4,\"serial\":1,\"owner\":\"alice\"}"})
    void aForcedUnlockReleasesALockThatPutCreatedOnce(String holder) {
        String key = "/kv/" + UUID.randomUUID();
        String condition = "If-Match: " + header(gateway.put(key, holder, ADMIN), "ETag");
        assertThat(status("UNLOCK", key, "", ADMIN, "If-None-Match: *")).isEqualTo(412);
        assertThat(status("UNLOCK", key, "", ADMIN, condition, "Idempotency-Key: once")).isEqualTo(200);
        assertThat(status("UNLOCK", key, "", ADMIN)).isEqualTo(200);
        assertThat(status("LOCK", key, BOB, ADMIN)).isEqualTo(200);
        assertThat(status("UNLOCK", key, "", ADMIN, condition, "Idempotency-Key: once")).isEqualTo(200);
        assertThat(status("UNLOCK", key, "", ADMIN, "Idempotency-Key: once")).isEqualTo(200);
        assertThat(gateway.get(key, ADMIN).body()).isEqualTo(BOB);
    }

    @ParameterizedTest
    @ValueSource(strings = {"<?xml version=\"1.0\"?>\n<lockinfo xmlns='DAV:'/>", "<D:lockinfo xmlns:D=\"DAV:\"/>"})
    void webDavLockingChangesNothing(String body) {
        String key = "/kv/" + UUID.randomUUID();
        assertThat(gateway.send("LOCK", key, body, ADMIN).body()).contains("400", "WebDAV");
        assertThat(status("PUT", key, "content", ADMIN)).isEqualTo(201);
        assertThat(gateway.send("UNLOCK", key, "", ADMIN, "Lock-Token: <x>").body()).contains("400", "WebDAV");
        assertThat(gateway.get(key, ADMIN).body()).isEqualTo("content");
        assertThat(status("LOCK", key + "/lock", "<lockinfo>alice</lockinfo>", ADMIN)).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST", "PUT"})
    void aRunThatLostItsLockCannotWriteTheState(String method) {
        String lock = "t/team/" + UUID.randomUUID();
        String state = "/kv/" + lock + "-state?lockKey=" + lock;
        assertThat(status("LOCK", "/kv/" + lock, ALICE, TEAM)).isEqualTo(200);
        assertThat(status(method, state + "&ID=a", "first", TEAM)).isEqualTo(201);
        assertThat(status("UNLOCK", "/kv/" + lock, "", ADMIN)).isEqualTo(200);
        assertThat(status(method, state + "&ID=a", "late", TEAM)).isEqualTo(412);
        assertThat(status("LOCK", "/kv/" + lock, BOB, TEAM)).isEqualTo(200);
        assertThat(status(method, state + "&ID=b", "second", TEAM)).isEqualTo(204);
        assertThat(status(method, state + "&ID=a", "late", TEAM)).isEqualTo(412);
        assertThat(status(method, state + "&ID=b", "conditional", TEAM, "If-None-Match: *")).isEqualTo(412);
        assertThat(status(method, state + "&ID=b", "cannot read the lock", WRITER)).isEqualTo(403);
        assertThat(gateway.get(state, TEAM).body()).isEqualTo("second");
        assertThat(status(method, state, "with -lock=false", TEAM)).isEqualTo(204);
    }

    @Test
    void concurrentUpdatesUnderOneLockAreAllApplied() {
        assertThat(status("LOCK", "/kv/counting", ALICE, ADMIN)).isEqualTo(200);

        assertThat(IntStream.range(0, 40).boxed().gather(Gatherers.mapConcurrent(4,
                _ -> status("POST", "/kv/counted?add=1&lockKey=counting&ID=a", "", ADMIN)))).containsOnly(200);

        assertThat(gateway.get("/kv/counted", ADMIN).body()).isEqualTo("40");
        assertThat(status("DELETE", "/kv/counted?lockKey=counting&ID=a", "", ADMIN, "If-None-Match: *")).isEqualTo(412);
    }

    @ParameterizedTest
    @CsvSource({"POST, add=5, ''", "PUT, '', 5", "DELETE, '', ''"})
    void aRetryIsRecognizedAfterItsLockWasReleased(String method, String query, String body) {
        String lock = "released-" + method;
        String target = "/kv/" + lock + "-value?lockKey=" + lock + "&ID=a&" + query;
        assertThat(status("LOCK", "/kv/" + lock, ALICE, ADMIN)).isEqualTo(200);
        int first = status(method, target, body, ADMIN, "Idempotency-Key: first");
        assertThat(status("UNLOCK", "/kv/" + lock, ALICE, ADMIN)).isEqualTo(200);

        assertThat(status(method, target, body, ADMIN, "Idempotency-Key: first")).isEqualTo(first).isLessThan(300);
        assertThat(status(method, target, body, ADMIN, "Idempotency-Key: second")).isEqualTo(412);
    }

    @Test
    void exactlyOneOfManyContendersGetsALock() {
        List<Integer> statuses = IntStream.range(0, 16).boxed()
                .gather(Gatherers.mapConcurrent(16, i -> status("LOCK", "/kv/contended", "holder " + i, ADMIN)))
                .toList();
        assertThat(statuses).containsOnly(200, 423).containsOnlyOnce(200);
    }

    @Test
    void aPostWithoutAFunctionStoresWithTheWritePermission() {
        assertThat(status("POST", "/kv/t/state", "one", WRITER)).isEqualTo(201);
        assertThat(status("POST", "/kv/t/state?ID=x&ttl=1h", "two", WRITER, JSON)).isEqualTo(204);
        assertThat(status("POST", "/kv/t/state?%61ppend", "three", WRITER)).isEqualTo(403);
        for (String query : List.of("apend", "x=1", "_method=DELETE", "initialTtl=1s", "consistency=local", "id=1")) {
            assertThat(status("POST", "/kv/t/state?" + query, "three", ADMIN)).as(query).isEqualTo(400);
        }
        assertThat(status("POST", "/kv/t/state", "three", ADMIN, "X-HTTP-Method-Override: PATCH")).isEqualTo(400);
        assertThat(status("POST", "/kv/t/state", "", ADMIN)).isEqualTo(400);
        assertThat(gateway.stream("POST", "/kv/t/state", new byte[0], ADMIN).statusCode()).isEqualTo(400);
        assertThat(gateway.get("/kv/t/state", ADMIN).body()).isEqualTo("two");
    }

    /** The digests are those of "abc". */
    @ParameterizedTest
    @ValueSource(strings = {"Content-MD5: kAFQmDzST7DWlj99KOF/cg==", "Content-MD5: 900150983cd24fb0d6963f7d28e17f72",
            "Content-Digest: crc32c=:AAAA:, sha-256=:ungWv48Bz+pBQUDeXa4iI7ADYaOWF3qctBD/YfIAFa0=:;x=1"})
    void aBodyMustMatchItsDigest(String digest) {
        String key = "/kv/" + UUID.randomUUID();
        for (String method : List.of("PUT", "POST", "LOCK")) {
            assertThat(gateway.send(method, key, "abd", ADMIN, digest).body()).contains("400", "does not match");
        }
        assertThat(status("POST", key + "?append", "abd", ADMIN, digest)).isEqualTo(400);
        assertThat(status("PUT", key, "abc", ADMIN, digest, "Content-Digest: sha-512=:AAAA:")).isEqualTo(400);
        assertThat(status("PUT", key, "abc", ADMIN, digest, "Content-MD5: ?")).isEqualTo(400);
        assertThat(status("PUT", key, "abc", ADMIN, digest)).isEqualTo(201);
    }

    @Test
    void propfindListsAFolderAcrossPagesWithEscapedKeys() throws Exception {
        List<String> children = List.of("%3C%26%22%20%25%EF%BF%BF", "a", "b", "c", "sub/", "z");
        Stream.concat(children.stream(), Stream.of("", "/x", "sub/1", "sub/2/3"))
                .forEach(name -> gateway.put("/kv/dav/" + name, "12345", ADMIN));
        for (String path : List.of("/kv/dav/", "/kv/dav")) {
            Document listing = find(path, "1", "", ADMIN);
            assertThat(texts(listing, "href")).containsExactlyElementsOf(
                    Stream.concat(Stream.of(""), children.stream()).map(name -> "/kv/dav/" + name).toList());
            assertThat(texts(listing, "displayname")).contains("<&\" %\uFFFD", "sub");
            assertThat(texts(listing, "collection")).hasSize(2);
            assertThat(texts(listing, "getcontentlength")).containsOnly("5");
            assertThat(texts(find(path, "0", "", ADMIN), "href")).containsExactly("/kv/dav/");
        }
        Document named = find("/kv/dav/a", "1", "<propfind xmlns='DAV:'><prop><getetag/><x xmlns='a&amp;b'/></prop>"
                + "</propfind>", ADMIN);
        assertThat(texts(named, "getetag")).containsExactly(header(gateway.get("/kv/dav/a", ADMIN), "ETag"));
        assertThat(texts(named, "status")).containsExactly("HTTP/1.1 200 OK", "HTTP/1.1 404 Not Found");
        assertThat(texts(named, "getcontentlength")).isEmpty();
        assertThat(status("PROPFIND", "/kv/dav/", "", ADMIN)).isEqualTo(403);
        assertThat(status("PROPFIND", "/kv/dav/none", "", ADMIN, "Depth: 0")).isEqualTo(404);
        assertThat(status("PROPFIND", "/kv/dav/none/", "", ADMIN, "Depth: 1")).isEqualTo(404);
    }

    @Test
    void foldersRespectTokenPrefixes() throws Exception {
        Stream.of("t", "t/secret", "t/hidden/a", "t/team/a").forEach(key -> gateway.put("/kv/" + key, "x", ADMIN));
        assertThat(texts(find("/kv/", "1", "", TEAM), "href")).containsExactly("/kv/", "/kv/t/");
        assertThat(texts(find("/kv/t", "1", "", TEAM), "href")).containsExactly("/kv/t/", "/kv/t/team/");
        assertThat(status("PROPFIND", "/kv/t/secret", "", TEAM, "Depth: 0")).isEqualTo(403);
        assertThat(status("PROPFIND", "/kv/t/", "", WRITER, "Depth: 1")).isEqualTo(403);
        assertThat(status("MKCOL", "/kv/t/", "", TEAM)).isEqualTo(201);
        assertThat(status("MKCOL", "/kv/t/hidden/", "", TEAM)).isEqualTo(403);
        assertThat(status("MKCOL", "/kv/t/team/new/", "", TEAM)).isEqualTo(201);
        assertThat(status("GET", "/kv/t/team/new/", "", TEAM)).isEqualTo(404);
    }

    @Test
    void requestXmlHasNoEntitiesAndALimit() {
        assertThat(gateway.send("PROPFIND", "/kv/", "<!DOCTYPE propfind [<!ENTITY e 'x'>]><propfind xmlns='DAV:'>"
                + "<allprop/>&e;</propfind>", ADMIN, "Depth: 0").body()).contains("400", "DOCTYPE");
        assertThat(status("PROPFIND", "/kv/", "<a/>", ADMIN, "Depth: 0")).isEqualTo(400);
        assertThat(status("PROPFIND", "/kv/", " ".repeat(17 << 10), ADMIN, "Depth: 0")).isEqualTo(413);
    }

    @Test
    void optionsListsTheMethodsWithoutClaimingWebDavLocks() {
        HttpResponse<String> response = gateway.send("OPTIONS", "/kv/", "", TEAM);
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(header(response, "DAV")).isEqualTo("1");
        assertThat(header(response, "Allow")).contains("PROPFIND", "MKCOL", "UNLOCK", "PUT");
    }

    private static Document find(String path, String depth, String body, String token) throws Exception {
        HttpResponse<String> response = gateway.send("PROPFIND", path, body, token, "Depth: " + depth);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(207);
        return DocumentBuilderFactory.newDefaultNSInstance().newDocumentBuilder()
                .parse(new ByteArrayInputStream(response.body().getBytes(StandardCharsets.UTF_8)));
    }

    private static List<String> texts(Document document, String element) {
        NodeList nodes = document.getElementsByTagNameNS("DAV:", element);
        return IntStream.range(0, nodes.getLength()).mapToObj(i -> nodes.item(i).getTextContent()).toList();
    }

    private static int status(String method, String path, String body, String... headers) {
        return gateway.send(method, path, body, headers).statusCode();
    }

    private static String header(HttpResponse<String> response, String name) {
        return response.headers().firstValue(name).orElseThrow();
    }

    private static String basic(String userAndPassword) {
        return "Authorization: Basic "
                + Base64.getEncoder().encodeToString(userAndPassword.getBytes(StandardCharsets.UTF_8));
    }
}
