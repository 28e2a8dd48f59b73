package io.kadmos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.testing.FaultyProxy;
import io.kadmos.testing.FaultyProxy.Script;

/** The parts of a download, which a proxy may have changed. The proxy also plays the node. */
final class ResumedDownloadTest {

    /** The command writes only whole blocks of this size before a break. */
    private static final int BLOCK = 49_152;
    private static final String TYPE = "text/plain\r\nKadmos-Version: 1";
    private static final String FIRST = "a".repeat(BLOCK);
    private static final String REST = "b".repeat(100_000 - BLOCK);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''   | gzip | bytes 49152-99999/100000
            gzip | ''   | bytes 49152-99999/100000
            ''   | ''   | bytes 49152-99999/200000
            ''   | ''   | bytes 50000-99999/100000
            ''   | ''   | ''
            """)
    void failsIfTheRestHasAnotherEncodingLengthOrPosition(String first, String second, String range)
            throws IOException {
        Invocation get = get(broken(header("Content-Encoding", first)), exchange -> exchange.respond(206,
                TYPE + header("Content-Encoding", second) + header("Content-Range", range), REST));
        assertThat(get.exitCode()).isOne();
        assertThat(get.err()).contains("the output is incomplete", "proxy");
        assertThat(get.out()).isEqualTo(FIRST);
    }

    @Test
    void failsIfTheWholeValueReturnsWithAnotherLength() throws IOException {
        Invocation get = get(broken(""), exchange -> exchange.respond(200, TYPE, FIRST + "b"));
        assertThat(get.exitCode()).isOne();
        assertThat(get.out()).isEqualTo(FIRST);
    }

    @Test
    void skipsWhatItHasIfTheRangeIsIgnored() throws IOException {
        assertThat(get(broken(""), exchange -> exchange.respond(200, TYPE, FIRST + REST)).succeeded())
                .isEqualTo(FIRST + REST);
    }

    @Test
    void continuesAfterARangeThatEndsEarly() throws IOException {
        Invocation get = get(broken(""),
                exchange -> exchange.respond(206, TYPE + header("Content-Range", "bytes 49152-49152/100000"), "b"),
                exchange -> exchange.respond(206, TYPE + header("Content-Range", "bytes 49152-99999/100000"), REST));
        assertThat(get.succeeded()).isEqualTo(FIRST + REST);
    }

    /** Announces the whole value, and sends one block. */
    private static Script broken(String headers) {
        return exchange -> exchange.respondInPart(TYPE + headers, FIRST, FIRST.length() + REST.length());
    }

    private static String header(String name, String value) {
        return value.isEmpty() ? "" : "\r\n" + name + ": " + value;
    }

    private static Invocation get(Script... responses) throws IOException {
        Queue<Script> remaining = new ConcurrentLinkedQueue<>(List.of(responses));
        try (FaultyProxy proxy = new FaultyProxy(0)) {
            proxy.use(exchange -> remaining.remove().handle(exchange));
            return Invocation.of(Map.of("KADMOS_URL", proxy.url()), "get", "k");
        }
    }
}
