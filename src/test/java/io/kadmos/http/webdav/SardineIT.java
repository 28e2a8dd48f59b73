package io.kadmos.http.webdav;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.sardine.DavResource;
import com.github.sardine.Sardine;
import com.github.sardine.SardineFactory;
import com.github.sardine.impl.SardineException;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.xml.namespace.QName;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;

/** Runs the API of Sardine, a WebDAV library, with a token for one folder. */
@Tag("long")
final class SardineIT {

    private static final byte[] HELLO = "hello".getBytes(UTF_8);
    private static final QName COLOR = new QName("urn:test", "color", "t");

    @TempDir
    private static Path directory;
    @AutoClose
    private static RunningGateway node;
    private static String root;

    @AutoClose("shutdown")
    private final Sardine sardine = SardineFactory.begin("any", "the-token-of-team");
    private String folder = "";

    @BeforeAll
    static void start() throws IOException {
        Path tokens = Files.writeString(directory.resolve("tokens.yaml"),
                "tokens:\n" + TokenFile.token("team", "team", "read, write, delete"));
        node = RunningGateway.start("--kadmos.http.auth.mode=token", "--kadmos.http.auth.tokens-file=" + tokens);
        root = "http://127.0.0.1:" + node.port("local.server.port") + "/dav";
    }

    @BeforeEach
    void createFolder(TestInfo test) throws IOException {
        folder = root + "/team-" + test.getTestMethod().orElseThrow().getName() + "/";
        sardine.createDirectory(folder);
    }

    @Test
    void everyFormOfPutStoresItsBytes() throws IOException {
        File file = Files.write(directory.resolve("upload"), HELLO).toFile();
        sardine.put(folder + 0, HELLO);
        sardine.put(folder + 1, HELLO, "text/plain");
        sardine.put(folder + 2, file, null);
        sardine.put(folder + 3, file, "text/plain", true);
        sardine.enablePreemptiveAuthentication("127.0.0.1", node.port("local.server.port"), -1); // streams go once
        sardine.put(folder + 4, new ByteArrayInputStream(HELLO));
        sardine.put(folder + 5, new ByteArrayInputStream(HELLO), "text/plain");
        sardine.put(folder + 6, new ByteArrayInputStream(HELLO), "text/plain", false);
        sardine.put(folder + 7, new ByteArrayInputStream(HELLO), "text/plain", true, HELLO.length);
        sardine.put(folder + 8, new ByteArrayInputStream(HELLO), Map.of("If-None-Match", "*"));
        sardine.enableCompression();
        for (int i = 0; i <= 8; i++) {
            assertThat(sardine.get(folder + i)).hasBinaryContent(HELLO);
        }
        try (InputStream part = sardine.get(folder + 0, Map.of("Range", "bytes=1-3"))) {
            assertThat(part).hasContent("ell");
        }
    }

    @Test
    void listsFoldersAndProperties() throws IOException {
        sardine.put(folder + "%C3%BC%20a", HELLO, "text/plain");
        assertThat(sardine.list(root).getFirst().isDirectory()).isTrue();
        for (List<DavResource> listing : List.of(sardine.list(folder), sardine.list(folder, 1, false),
                sardine.list(folder, 1, Set.of(COLOR)))) {
            assertThat(listing).hasSize(2).last().satisfies(file -> {
                assertThat(file.getName()).isEqualTo("ü a");
                assertThat(file.getContentLength()).isEqualTo(HELLO.length);
                assertThat(file.getContentType()).isEqualTo("text/plain");
                assertThat(file.getModified()).isNotNull();
                assertThat(file.getEtag()).isNotEmpty();
            });
        }
        assertThat(sardine.propfind(folder, 0, Set.of(new QName("DAV:", "resourcetype", "D")))).singleElement()
                .matches(DavResource::isDirectory);
        assertRefused(403, () -> sardine.list(folder, -1));
    }

    @Test
    void findsFilesAndFolders() throws IOException {
        sardine.put(folder + "a", HELLO, "text/plain");
        assertThat(sardine.exists(folder + "a")).isTrue();
        assertThat(sardine.exists(folder + "b")).isFalse();
        assertThat(sardine.exists(folder)).isTrue();
        assertThat(sardine.exists(folder.substring(0, folder.length() - 1))).isTrue();
        assertThat(sardine.exists(folder + "b/")).isFalse();
        assertThat(sardine.exists(root)).isTrue();
    }

    @Test
    void copiesMovesAndDeletes() throws IOException {
        sardine.createDirectory(folder + "a");
        sardine.put(folder + "a/file", HELLO, "text/plain");
        sardine.copy(folder + "a/", folder + "b/");
        assertRefused(412, () -> sardine.copy(folder + "a/", folder + "b/", false));
        assertRefused(412, () -> sardine.move(folder + "a/file", folder + "b/file", false));
        sardine.move(folder + "b/file", folder + "moved");
        sardine.delete(folder + "a");
        assertRefused(412, () -> sardine.move(folder + "moved", folder + "c", true, Map.of("If-Match", "\"other\"")));
        assertThat(sardine.list(folder)).extracting(DavResource::getName).endsWith("b", "moved").hasSize(3);
    }

    @Test
    void whatKadmosDoesNotOfferFailsAndChangesNothing() throws IOException {
        String file = folder + "a";
        sardine.put(file, HELLO, "text/plain");
        List.<ThrowingCallable>of(() -> sardine.lock(file), () -> sardine.unlock(file, "token"),
                () -> sardine.search(folder, "sql", "a"), () -> sardine.versionsList(file),
                () -> sardine.addToVersionControl(file), () -> sardine.checkout(file), () -> sardine.checkin(file),
                () -> sardine.setAcl(file, List.of())).forEach(call -> assertRefused(405, call));
        assertRefused(405, () -> sardine.refreshLock(file, "token", file));
        sardine.patch(file, Map.of(COLOR, "red"));
        assertThat(sardine.list(file).getFirst().getCustomProps()).doesNotContainValue("red");
        assertThat(sardine.getQuota(folder)).isNull();
        assertThat(sardine.getAcl(file).getAces()).isNullOrEmpty();
        assertThat(sardine.getPrincipals(folder)).isEmpty();
        assertThat(sardine.getPrincipalCollectionSet(folder)).isEmpty();
        assertThat(sardine.get(file)).hasBinaryContent(HELLO);
    }

    private static void assertRefused(int status, ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOfSatisfying(SardineException.class,
                refusal -> assertThat(refusal.getStatusCode()).isEqualTo(status));
    }
}
