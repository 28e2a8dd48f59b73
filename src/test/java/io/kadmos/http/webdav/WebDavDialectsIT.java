package io.kadmos.http.webdav;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;

/** Requests that real WebDAV clients send, although no standard suggests them. */
final class WebDavDialectsIT {

    private static final String TEAM = "Authorization: Bearer the-token-of-team";
    private static final String JOPLIN = "If-None-Match: JoplinIgnore-1";

    @AutoClose
    private static RunningGateway node;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        Path tokens = Files.writeString(directory.resolve("tokens.yaml"), "anonymous: {read: [t/public]}\ntokens:\n"
                + TokenFile.token("team", "t/", "read, write, delete") + TokenFile.token("other", "other/", "write"));
        node = RunningGateway.start("--kadmos.http.auth.mode=token", "--kadmos.http.auth.tokens-file=" + tokens);
        node.put("/kv/t/public", "1", TEAM);
        node.put("/kv/other/a", "1", "Authorization: Bearer the-token-of-other");
    }

    @Test
    void theRootNeedsNoFinalSlash() {
        HttpResponse<String> listing = node.send("PROPFIND", "/dav", "", TEAM, "Depth: 1");
        assertThat(listing.statusCode()).isEqualTo(207);
        assertThat(listing.body()).contains(">/dav/<", ">/dav/t/<").doesNotContain("other");
        for (String method : List.of("OPTIONS", "GET", "PUT", "MKCOL", "DELETE", "MOVE", "LOCK")) {
            assertThat(status(method, "/dav")).as(method).isEqualTo(status(method, "/dav/"));
        }
        assertThat(node.send("PROPFIND", "/dav", "", "Depth: 0").statusCode()).isEqualTo(401);
        assertThat(status("PROPFIND", "/dave", "Depth: 0")).isEqualTo(404);
    }

    @Test
    void headFindsAFolderThatTheClientMayList() {
        node.put("/kv/t/public-folder/a", "1", TEAM);
        assertThat(Stream.of("/dav", "/dav/t", "/dav/t/", "/dav/t/public-folder", "/dav/t/public"))
                .allSatisfy(path -> assertThat(status("HEAD", path)).as(path).isEqualTo(200));
        assertThat(Stream.of("/dav/t/none", "/dav/t/none/", "/dav/t/public/", "/dav/t/" + "a".repeat(510)))
                .allSatisfy(path -> assertThat(status("HEAD", path)).as(path).isEqualTo(404));
        assertThat(status("HEAD", "/dav/other/")).isEqualTo(403);
        assertThat(node.send("HEAD", "/dav/t/public-folder", "").statusCode()).as("anonymous").isEqualTo(404);
    }

    @Test
    void anInfiniteDepthGetsTheErrorOfWebDavUnlessTheClientExpectsJson() {
        HttpResponse<String> refused = node.send("PROPFIND", "/dav/t/", "", TEAM);
        assertThat(refused.statusCode()).isEqualTo(403);
        assertThat(refused.headers().firstValue("Content-Type")).contains("application/xml");
        assertThat(refused.body()).contains("<error xmlns=\"DAV:\"><propfind-finite-depth/></error>");
        assertThat(node.send("PROPFIND", "/dav/t/", "", TEAM, "Accept: application/json").body())
                .contains("/problems/forbidden");
        assertThat(node.send("PROPFIND", "/kv/t/", "", TEAM).body()).contains("/problems/forbidden");
    }

    @Test
    void anIfNoneMatchThatNamesNoVersionHolds() {
        assertThat(status("MKCOL", "/dav/t/joplin/", JOPLIN)).isEqualTo(201);
        assertThat(status("PUT", "/dav/t/joplin/a", JOPLIN)).isEqualTo(201);
        assertThat(status("PUT", "/dav/t/joplin/a", JOPLIN)).isEqualTo(204);
        assertThat(status("PROPFIND", "/dav/t/joplin/", JOPLIN, "Depth: 1")).isEqualTo(207);
        assertThat(status("PROPFIND", "/dav/t/joplin/", "If-None-Match: W/\"a\", \"b\"", "Depth: 1")).isEqualTo(207);
        assertThat(status("MOVE", "/dav/t/joplin/a", JOPLIN, "Destination: /dav/t/joplin/b")).isEqualTo(201);
        assertThat(status("DELETE", "/dav/t/joplin/", JOPLIN)).isEqualTo(204);
    }

    @Test
    void noOtherConditionIsIgnored() {
        String version = node.put("/kv/t/kept/a", "1", TEAM).headers().firstValue("Kadmos-Version").orElseThrow();
        for (String condition : List.of("If-Match: JoplinIgnore-1", "If-Match: \"a\"", "If-None-Match: *",
                "If-None-Match: " + version, "If-None-Match: v" + version + "-gzip", "If-None-Match: \"" + version)) {
            assertThat(status("PUT", "/dav/t/kept/a", condition)).as(condition).isIn(400, 412);
            assertThat(status("PUT", "/dav/t/kept/a", condition, JOPLIN)).as(condition).isIn(400, 412);
            assertThat(status("DELETE", "/dav/t/kept/", condition, JOPLIN)).as(condition).isEqualTo(400);
        }
        assertThat(status("PUT", "/kv/t/kept/a", JOPLIN)).isEqualTo(400);
        assertThat(node.get("/kv/t/kept/a", TEAM).body()).isEqualTo("1");
    }

    @Test
    void aCharacterSetInPlaceOfAContentTypeCountsAsNone() {
        assertThat(status("PUT", "/dav/t/sardine", "Content-Type: ISO-8859-1")).isEqualTo(201);
        assertThat(node.get("/dav/t/sardine", TEAM).headers().firstValue("Content-Type"))
                .contains("application/octet-stream");
        assertThat(status("PUT", "/dav/t/sardine", "Content-Type: a/b/c")).isEqualTo(400);
        assertThat(status("PUT", "/kv/t/sardine", "Content-Type: ISO-8859-1")).isEqualTo(400);
    }

    @Test
    void anAnonymousReadMayHaveAnyTtlOfAWrite() {
        assertThat(node.get("/kv/t/public?ttl=1m0.5s").statusCode()).isEqualTo(200);
    }

    private static int status(String method, String path, String... headers) {
        return node.send(method, path, "", Stream.concat(Stream.of(TEAM), Stream.of(headers)).toArray(String[]::new))
                .statusCode();
    }
}
