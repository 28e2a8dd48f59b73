package io.kadmos.service.value;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import io.kadmos.problem.Problem;
import io.kadmos.service.limits.Admission;

final class LineReaderTest {

    private static final int MAX_LINE_BYTES = 20_000;

    private final Admission admission = new Admission(1, 4 * MAX_LINE_BYTES);

    @Test
    void reservesMemoryOnlyWhileALineIsParsed() {
        LineReader lines = reader(stream("one\r\n\n \nlonger\n" + "x".repeat(MAX_LINE_BYTES) + "\nlast"));
        for (int length : new int[]{"one\r".length(), "longer".length(), MAX_LINE_BYTES, "last".length()}) {
            assertThat(Objects.requireNonNull(next(lines))).hasSize(length);
            assertThat(admission.bytes()).isZero();
        }
        assertThat(lines.number()).isEqualTo(6);
        assertThat(next(lines)).isNull();
        assertThat(admission.bytes()).isZero();
    }

    @Test
    void continuesAfterALineThatIsTooLong() {
        LineReader lines = reader(stream("x".repeat(3 * MAX_LINE_BYTES) + "\nnext"));
        assertThatThrownBy(() -> next(lines)).isInstanceOf(Problem.class).hasMessage("a line must not be longer than"
                + " 20000 bytes");
        assertThat(admission.bytes()).isZero();
        assertThat(next(lines)).isEqualTo("next");
        assertThat(lines.number()).isEqualTo(2);
    }

    @Test
    void continuesAfterALineForWhichThereIsNoSpace() {
        LineReader lines = reader(stream("x".repeat(MAX_LINE_BYTES) + "\nnext"));
        admission.reserve(3 * MAX_LINE_BYTES);
        assertThatThrownBy(() -> next(lines)).isInstanceOf(Problem.class).hasMessageContaining("memory");
        assertThat(admission.bytes()).isEqualTo(3 * MAX_LINE_BYTES);
        assertThat(next(lines)).isEqualTo("next");
    }

    @Test
    void endsWhereTheStreamBreaksOff() throws IOException {
        InputStream gone = InputStream.nullInputStream();
        gone.close();
        LineReader lines = reader(new SequenceInputStream(stream("whole\nha"), gone));
        assertThat(next(lines)).isEqualTo("whole");
        assertThatThrownBy(() -> next(lines)).isInstanceOf(Problem.class).hasMessage("the request body is truncated");
        assertThat(next(lines)).isNull();
        assertThat(admission.bytes()).isZero();
    }

    @Test
    void countsAnEscapeSequenceAsOneByte() {
        String longest = "\\u044f\\\\u\\/".repeat(MAX_LINE_BYTES / 4);
        LineReader lines = reader(stream(longest + "\n" + longest + "x"));
        assertThat(next(lines)).isEqualTo(longest);
        assertThatThrownBy(() -> next(lines)).hasMessage("a line must not be longer than 20000 bytes");
    }

    @Test
    void rejectsUtf16() {
        LineReader lines = reader(new ByteArrayInputStream("{}\n{}\n".getBytes(UTF_16)));
        assertThatThrownBy(() -> next(lines)).hasMessageContaining("must be UTF-8");
        assertThat(next(lines)).isNull();
    }

    @Test
    void limitsWhiteSpaceBetweenLines() {
        assertThatThrownBy(() -> next(reader(stream(" ".repeat(2 * MAX_LINE_BYTES)))))
                .hasMessageContaining("white space");
    }

    private @Nullable String next(LineReader lines) {
        return lines.next(line -> {
            try {
                byte[] bytes = line.readAllBytes();
                assertThat(admission.bytes()).isPositive();
                return new String(bytes, UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private LineReader reader(InputStream in) {
        return new LineReader(in, MAX_LINE_BYTES, admission, () -> 0);
    }

    private static InputStream stream(String text) {
        return new ByteArrayInputStream(text.getBytes(US_ASCII));
    }
}
