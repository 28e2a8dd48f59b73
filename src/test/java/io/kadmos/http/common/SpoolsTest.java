package io.kadmos.http.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

import io.kadmos.problem.Problem;

final class SpoolsTest {

    private static final int LIMIT = 1 << 20;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(ints = {0, Spools.MEMORY_BYTES, Spools.MEMORY_BYTES + 1, LIMIT})
    void sendsTheBodyWithItsLengthAndLeavesNoFile(int size) throws IOException {
        byte[] body = new byte[size];
        new Random(1).nextBytes(body);
        MockHttpServletResponse response = send(new Spools(directory, LIMIT, () -> Long.MAX_VALUE), out -> {
            out.write(body, 0, size / 2);
            out.flush();
            out.write(body, size / 2, size - size / 2);
            return true;
        });
        assertThat(response.getContentLengthLong()).isEqualTo(size);
        assertThat(response.getContentAsByteArray()).isEqualTo(body);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void rejectsALongerBodyAndFreesItsSpace() throws IOException {
        Spools spools = new Spools(directory, LIMIT, () -> Long.MAX_VALUE);
        assertRejected(505, () -> nested(spools, 1, LIMIT + 1));
        assertThat(nested(spools, 1, LIMIT).getContentLengthLong()).isEqualTo(LIMIT);
    }

    @Test
    void limitsBytesAndFilesOfConcurrentResponses() throws IOException {
        Spools spools = new Spools(directory, LIMIT, () -> Long.MAX_VALUE);
        assertRejected(503, () -> nested(spools, 2, LIMIT / 2 + 1));
        assertRejected(503, () -> nested(spools, Spools.MAX_FILES + 1, Spools.MEMORY_BYTES + 1));
        assertThat(nested(spools, Spools.MAX_FILES, Spools.MEMORY_BYTES + 1).getStatus()).isEqualTo(200);
        assertThat(directory).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({"1, " + LIMIT, Spools.MAX_FILES + ", " + (Spools.MEMORY_BYTES + 1)})
    void aClientThatHoldsAllBytesOrFilesDoesNotBlockAnother(int responses, int size) throws IOException {
        Spools spools = new Spools(directory, LIMIT, () -> Long.MAX_VALUE);
        Spools.Source small = out -> {
            out.write(new byte[Spools.MEMORY_BYTES + 1]);
            return true;
        };
        Spools.Source whileFull = _ -> {
            assertRejected(503, () -> send(spools, small));
            assertThat(send(spools, "192.0.2.2", small).getContentLength()).isEqualTo(Spools.MEMORY_BYTES + 1);
            return true;
        };
        assertThat(nested(spools, responses, size, whileFull).getContentLength()).isEqualTo(size);
    }

    @Test
    void needsTheDiskOnlyForLongBodies() throws IOException {
        Spools spools = new Spools(directory.resolve("absent"), LIMIT, () -> Long.MAX_VALUE);
        assertThat(nested(spools, 1, 10).getContentLengthLong()).isEqualTo(10);
        assertRejected(503, () -> nested(spools, 1, LIMIT));
    }

    @Test
    void leavesTheReserveOfTheVolumeFree() {
        assertRejected(503, () -> nested(new Spools(directory, LIMIT, () -> LIMIT - 1), 1, LIMIT));
    }

    private static void assertRejected(int status, ThrowingCallable call) {
        assertThatThrownBy(call).hasMessageContaining("proxy_http_version 1.1")
                .isInstanceOfSatisfying(Problem.class, problem -> assertThat(problem.status()).isEqualTo(status));
    }

    /** Keeps several responses spooled at the same time. */
    private static MockHttpServletResponse nested(Spools spools, int responses, int size) throws IOException {
        return nested(spools, responses, size, _ -> true);
    }

    private static MockHttpServletResponse nested(Spools spools, int responses, int size, Spools.Source last)
            throws IOException {
        return send(spools, out -> {
            out.write(new byte[size]);
            return responses == 1 ? last.writeTo(out) : nested(spools, responses - 1, size, last).getStatus() == 200;
        });
    }

    private static MockHttpServletResponse send(Spools spools, Spools.Source source) throws IOException {
        return send(spools, "192.0.2.1", source);
    }

    private static MockHttpServletResponse send(Spools spools, String client, Spools.Source source)
            throws IOException {
        MockHttpServletRequest request = MockRequests.connected("GET", "/kv/");
        request.setRemoteAddr(client);
        request.setProtocol("HTTP/1.0");
        MockHttpServletResponse response = new MockHttpServletResponse();
        spools.send(request, response, source);
        return response;
    }
}
