package io.kadmos.service.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Read.Value;
import io.kadmos.format.KeyNames;
import io.kadmos.problem.Problem;
import io.kadmos.service.backup.BackupLine.Broken;
import io.kadmos.service.backup.BackupLine.End;
import io.kadmos.service.backup.BackupLine.Entry;
import io.kadmos.service.backup.BackupLine.Header;
import io.kadmos.service.value.LineReader;

final class BackupFormatTest {

    private static final int MAX_VALUE_BYTES = 1000;
    private static final Instant TIME = Instant.parse("2026-01-01T00:00:00.5Z");

    private final BackupFormat format = new BackupFormat(new KeyNames(Key.MAX_BYTES), MAX_VALUE_BYTES);
    private final Header first = new Header("c", "id", Instant.EPOCH);
    private final String firstLine = new String(format.header(first), UTF_8).strip();

    @Test
    void linesReadAsTheyWereWritten() {
        Header header = new Header("c", "0123", TIME);
        assertThat(parse(format.header(header))).isEqualTo(header);
        assertThat(parse(format.end(new End(7), false))).isEqualTo(new End(7));
        assertThat(parse(format.broken(new Broken("why")))).isEqualTo(new Broken("why"));
    }

    @Test
    void keepsEveryByteOfKeyAndValueAndTheExpiry() {
        Key key = Key.of("ü/\"\\ 😀");
        byte[] bytes = new byte[MAX_VALUE_BYTES];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) i;
        }
        Body body = new Body("text/plain; a=\"b\"", Bytes.wrap(bytes));
        assertThat(parse(format.entry(key, new Value(new Version(1, 2), body, TIME))))
                .isEqualTo(new Entry(key, body, TIME));
        assertThat(parse(format.entry(key, new Value(new Version(1, 2), body, null))))
                .isEqualTo(new Entry(key, body, null));
        Body encoded = new Body("text/plain", "gzip, br", Bytes.wrap(bytes));
        assertThat(parse(format.entry(key, new Value(new Version(1, 2), encoded, null))))
                .isEqualTo(new Entry(key, encoded, null));
    }

    @Test
    void writesWhatTheDocumentationShows() {
        Body body = new Body("text/plain", Bytes.wrap("hello".getBytes(UTF_8)));
        assertThat(new String(format.header(new Header("c", "0123", TIME)), UTF_8)).isEqualTo(
                "{\"kadmos\":1,\"cluster\":\"c\",\"clusterId\":\"0123\",\"startedAt\":\"2026-01-01T00:00:00.500Z\"}\n");
        assertThat(new String(format.entry(Key.of("k"), new Value(new Version(1, 2), body, TIME)), UTF_8)).isEqualTo(
                "{\"key\":\"k\",\"contentType\":\"text/plain\",\"etag\":\"00000000000000010000000000000002\","
                        + "\"expiresAt\":\"2026-01-01T00:00:00.500Z\",\"value\":\"aGVsbG8=\"}\n");
        Body encoded = new Body("text/plain", "gzip", Bytes.wrap("hello".getBytes(UTF_8)));
        assertThat(new String(format.entry(Key.of("k"), new Value(new Version(1, 2), encoded, null)), UTF_8)).isEqualTo(
                "{\"key\":\"k\",\"contentType\":\"text/plain\",\"contentEncoding\":\"gzip\","
                        + "\"etag\":\"00000000000000010000000000000002\",\"value\":\"aGVsbG8=\"}\n");
        assertThat(new String(format.end(new End(3), false), UTF_8)).isEqualTo("{\"keys\":3}\n");
    }

    @Test
    void theLongestLineIsShortEnough() {
        Key key = Key.of("\"".repeat(Key.MAX_BYTES));
        Body body = new Body("a/" + "b".repeat(Body.MAX_CONTENT_TYPE - 2), Bytes.wrap(new byte[MAX_VALUE_BYTES]));
        assertThat(format.entry(key, new Value(new Version(1, 2), body, TIME)).length)
                .isLessThan(format.maxLineBytes());
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", "[]", "{}", "null", "{\"kadmos\":2,\"cluster\":\"c\",\"clusterId\":\"\"}",
            "{\"kadmos\":1,\"cluster\":\"c\",\"clusterId\":\"\",\"startedAt\":\"now\"}", "{\"keys\":\"3\"}",
            "{\"keys\":9223372036854775808}", "{\"keys\":1e99}",
            "{\"key\":\"\",\"contentType\":\"a/b\",\"value\":\"\"}",
            "{\"key\":\"..\",\"contentType\":\"a/b\",\"value\":\"\"}",
            "{\"key\":\"\\ud800\",\"contentType\":\"a/b\",\"value\":\"\"}",
            "{\"key\":\"k\",\"contentType\":\"ab\",\"value\":\"\"}",
            "{\"key\":\"k\",\"contentType\":\"a/b\",\"value\":\"?\"}", "{\"key\":\"k\",\"contentType\":\"a/b\"}",
            "{\"key\":\"k\",\"contentType\":\"a/b\",\"value\":7}",
            "{\"key\":\"k\",\"contentType\":\"a/b\",\"contentEncoding\":\"a b\",\"value\":\"\"}",
            "{\"key\":\"k\",\"contentType\":\"a/b\",\"contentEncoding\":7,\"value\":\"\"}",
            "{\"key\":\"k\",\"contentType\":\"a/b\",\"value\":\"\",\"expiresAt\":5}"})
    void rejectsInvalidLines(String line) {
        assertThatThrownBy(() -> parse(line.getBytes(UTF_8))).isInstanceOf(Problem.class);
    }

    @Test
    void refusesAValueThatIsTooLarge() {
        Body body = new Body("a/b", Bytes.wrap(new byte[MAX_VALUE_BYTES + 1]));
        byte[] line = format.entry(Key.of("k"), new Value(new Version(1, 2), body, null));
        assertThatThrownBy(() -> parse(line)).hasMessage("a value must be at most 1000 bytes");
    }

    @Test
    void aReaderReportsWhichLineIsWrongAndDoesNotReadItToItsEndIfItIsTooLong() {
        BackupReader reader = reader(firstLine + "\r\n\n  \n{\"keys\":0}\n{");
        assertThat(reader.next()).isEqualTo(first);
        assertThat(reader.next()).isEqualTo(new End(0));
        assertThatThrownBy(reader::next).hasMessageStartingWith("line 5: invalid JSON at column ");
        assertThat(reader.next()).isNull();
        assertThatThrownBy(reader("{\"access\":\"" + "x".repeat(2 << 20))::next)
                .hasMessageStartingWith("line 1: a line must not be longer than ");
        BackupReader tooLong = reader(firstLine.strip() + "\n{\"key\":\"" + "x".repeat(format.maxLineBytes() + 1));
        assertThat(tooLong.next()).isEqualTo(first);
        assertThatThrownBy(tooLong::next)
                .hasMessage("line 2: a line must not be longer than " + format.maxLineBytes() + " bytes");
    }

    @Test
    void aReaderDoesNotSkipEmptyLinesForever() {
        assertThat(reader("\n".repeat(LineReader.MAX_EMPTY_LINES) + firstLine).next()).isEqualTo(first);
        assertThatThrownBy(reader("\n".repeat(LineReader.MAX_EMPTY_LINES + 1) + firstLine)::next)
                .hasMessage("line 1001: the body must not have more than 1000 empty lines in a row");
    }

    @Test
    void aReaderDoesNotWaitForeverForALineThatDribbles() {
        AtomicLong now = new AtomicLong();
        InputStream dribble = new InputStream() {

            @Override
            public int read() {
                now.addAndGet(Duration.ofSeconds(1).toNanos());
                return '1';
            }

            @Override
            public int read(byte[] buffer, int offset, int length) {
                if (length == 0) {
                    return 0;
                }
                buffer[offset] = (byte) read();
                return 1;
            }
        };
        assertThatThrownBy(new BackupReader(dribble, format, now::get)::next)
                .hasMessage("line 1: a line must arrive within 30 seconds");
    }

    private BackupReader reader(String text) {
        return new BackupReader(new ByteArrayInputStream(text.getBytes(UTF_8)), format);
    }

    private BackupLine parse(byte[] line) {
        return format.parse(BackupFormat.read(new ByteArrayInputStream(line)));
    }
}
