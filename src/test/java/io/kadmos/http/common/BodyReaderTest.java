package io.kadmos.http.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpServletRequest;

import io.kadmos.problem.Problem;
import io.kadmos.service.limits.Admission;

final class BodyReaderTest {

    private static final int MIB = 1 << 20;

    private final Admission admission = new Admission(1, 4 * MIB, Duration.ofMillis(10));
    private final BodyReader reader = new BodyReader(MIB, admission);

    @Test
    void holdsAsManyBytesAsHaveArrived() throws IOException {
        for (int length : new int[]{0, 1, 1023, 1024, 1025, 70_000, MIB}) {
            assertThat(reader.read(announcing(length, length)).get().length()).isEqualTo(length);
            assertThat(reader.read(announcing(-1, length)).get().length()).isEqualTo(length);
            assertThat(admission.bytes()).isEqualTo(2L * length);
            admission.release(2 * length);
        }
    }

    @Test
    void anAnnouncementAloneTakesLittle() throws IOException {
        var request = new MockHttpServletRequest() {

            @Override
            public jakarta.servlet.ServletInputStream getInputStream() {
                return new org.springframework.mock.web.DelegatingServletInputStream(new java.io.InputStream() {

                    @Override
                    public int read(byte[] into, int from, int length) throws java.io.IOException {
                        assertThat(into).hasSize(1024);
                        return read();
                    }

                    @Override
                    public int read() throws java.io.IOException {
                        assertThat(admission.bytes()).isZero();
                        throw new java.io.IOException("gone");
                    }
                });
            }

            @Override
            public long getContentLengthLong() {
                return MIB;
            }
        };
        assertThatThrownBy(() -> reader.read(request)).hasMessage("the request body is truncated or malformed");
        assertThat(admission.bytes()).isZero();
    }

    @Test
    void refusesWhatDoesNotFitAndGivesBackWhatItTook() throws IOException {
        admission.reserve(3 * MIB);
        assertThatThrownBy(() -> reader.read(announcing(MIB, MIB))).isInstanceOfSatisfying(Problem.class,
                problem -> assertThat(problem.status()).isEqualTo(503));
        assertThatThrownBy(() -> reader.read(announcing(-1, MIB + 1))).isInstanceOf(Problem.class);
        assertThatThrownBy(() -> reader.read(announcing(100, 99))).isInstanceOf(Problem.class);
        assertThat(admission.bytes()).isEqualTo(3L * MIB);
        assertThat(reader.read(announcing(100, 100)).get().length()).isEqualTo(100);
    }

    @Test
    void aBurstOfBodiesWaitsForMemoryAndNeverExceedsTheBudget() throws Exception {
        Admission shared = new Admission(100, 4 * MIB, Duration.ofMinutes(1));
        BodyReader waiting = new BodyReader(MIB, shared);
        shared.reserve(3 * MIB);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Long>> held = IntStream.range(0, 20).mapToObj(i -> threads.submit(() -> {
                int length = waiting.read(announcing(i % 2 == 0 ? MIB : -1, MIB)).get().length();
                long bytes = shared.bytes();
                shared.release(length);
                return bytes;
            })).toList();
            await().atMost(Duration.ofSeconds(15)).until(() -> shared.waiting() == held.size());
            shared.release(3 * MIB);
            for (Future<Long> bytes : held) {
                assertThat(bytes.get()).isBetween((long) MIB, 4L * MIB);
            }
        }
        assertThat(shared.bytes()).isZero();
    }

    /** A request with a declared content length (-1 for none) that may differ from the length of its body. */
    private static MockHttpServletRequest announcing(int announced, int length) {
        var request = new MockHttpServletRequest() {

            @Override
            public long getContentLengthLong() {
                return announced;
            }
        };
        MockRequests.connect(request);
        request.setContent(new byte[length]);
        return request;
    }
}
