package io.kadmos.http.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.web.MockHttpServletRequest;

import io.kadmos.dht.record.Body;
import io.kadmos.format.KeyNames;
import io.kadmos.problem.Problem;
import io.kadmos.service.backup.BackupFormat;
import io.kadmos.service.backup.BackupLine;
import io.kadmos.service.backup.BackupReader;
import io.kadmos.service.value.ValueMembers;

final class CompressionTest {

    @ParameterizedTest
    @ValueSource(strings = {"gzip", "GZIP", "deflate, gzip, br, zstd", "x-gzip", "br;q=1, gzip;q=0.1",
            "gzip ; q=0.001", "identity;q=0.5, gzip;q=0.5"})
    void compressesWhenAsked(String header) throws IOException {
        assertThat(Compression.isAsked(with("Accept-Encoding", header))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "identity", "br", "gzip;q=0", "gzip;q=0.000", "gzip;q=0, *", "*;q=0", "gzip;q=high",
            "identity, gzip;q=0.5", "gzipped", "*"})
    void leavesItAtPlainBytesOtherwise(String header) throws IOException {
        assertThat(Compression.isAsked(with("Accept-Encoding", header))).isFalse();
        assertThat(Compression.isAsked(new MockHttpServletRequest())).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"gzip", "X-GZip", "identity, gzip"})
    void readsWhatIsCompressed(String coding) throws IOException {
        assertThat(new String(Compression.plain(body(coding, gzip("hello"))).readAllBytes(), UTF_8))
                .isEqualTo("hello");
    }

    @Test
    void readsPlainBytesAndSeveralMembers() throws IOException {
        assertThat(Compression.plain(body("identity", "plain".getBytes(UTF_8))).readAllBytes()).hasSize(5);
        ByteArrayOutputStream members = new ByteArrayOutputStream();
        members.writeBytes(gzip("one "));
        members.writeBytes(gzip("two"));
        assertThat(new String(Compression.plain(body("gzip", members.toByteArray())).readAllBytes(), UTF_8))
                .isEqualTo("one two");
    }

    @ParameterizedTest
    @ValueSource(strings = {"br", "deflate", "gzip, gzip", "gzip, br", "none"})
    void refusesOtherCodingsAndSaysWhichItTakes(String coding) {
        assertThatThrownBy(() -> Compression.plain(body(coding, gzip("hello"))))
                .isInstanceOfSatisfying(Problem.class, problem -> {
                    assertThat(problem.status()).isEqualTo(415);
                    assertThat(problem.headers()).containsEntry("Accept-Encoding", "gzip");
                });
    }

    @Test
    void refusesWhatIsNotGzipOrCutOff() throws IOException {
        assertThatThrownBy(() -> Compression.plain(body("gzip", "{\"kadmos\":1}".getBytes(UTF_8))))
                .isInstanceOf(Problem.class).hasMessageContaining("the body is not valid gzip");
        byte[] whole = gzip("{\"keys\":1}\n{\"keys\":2}");
        byte[] half = Arrays.copyOf(whole, whole.length - 8);
        assertThatThrownBy(() -> Compression.plain(body("gzip", half)).readAllBytes()).isInstanceOf(EOFException.class);
    }

    /** The body expands a thousandfold, and would fill the heap if it were buffered completely. */
    @Test
    void aBombIsRefusedAtTheBoundOfALine() throws IOException {
        ByteArrayOutputStream bomb = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bomb)) {
            out.write("{\"key\":\"".getBytes(UTF_8));
            byte[] megabyte = new byte[1 << 20];
            Arrays.fill(megabyte, (byte) 'x');
            for (int i = 0; i < 64; i++) {
                out.write(megabyte);
            }
        }
        BackupFormat format = new BackupFormat(new KeyNames(100), 100);
        ByteArrayInputStream wire = new ByteArrayInputStream(bomb.toByteArray());
        BackupReader reader = new BackupReader(new GZIPInputStream(wire), format);
        assertThatThrownBy(reader::next).hasMessage("line 1: a line must not be longer than "
                + ValueMembers.maxLineBytes(Body.MAX_VALUE_BYTES) + " bytes"); // the limit of the header
        assertThat(wire.available()).as("not read to its end").isPositive();
    }

    @Test
    void whatWasFlushedCanBeReadThoughTheStreamBreaksOff() throws IOException {
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        OutputStream out = Compression.compress(sent);
        out.write("{\"kadmos\":1,\"cluster\":\"c\",\"clusterId\":\"i\",\"startedAt\":\"1970-01-01T00:00:00Z\"}\n"
                .getBytes(UTF_8));
        out.flush();
        BackupReader reader = new BackupReader(
                new GZIPInputStream(new ByteArrayInputStream(sent.toByteArray())),
                new BackupFormat(new KeyNames(100), 100));
        assertThat(reader.next()).isEqualTo(new BackupLine.Header("c", "i", Instant.EPOCH));
        assertThatThrownBy(reader::next).hasMessage("line 2: the request body is truncated");
    }

    private static MockHttpServletRequest with(String header, String value) {
        MockHttpServletRequest request = new MockHttpServletRequest();
        request.addHeader(header, value);
        return request;
    }

    private static MockHttpServletRequest body(String coding, byte[] bytes) {
        MockHttpServletRequest request = with("Content-Encoding", coding);
        request.setContent(bytes);
        return request;
    }

    private static byte[] gzip(String text) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(text.getBytes(UTF_8));
        }
        return bytes.toByteArray();
    }
}
