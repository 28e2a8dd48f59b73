package io.kadmos.http.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Conditions.Tags;
import io.kadmos.problem.Problem;
import io.kadmos.service.limits.GatewaySettings;

final class BatchOperationParserTest {

    private final BatchOperationParser parser = new BatchOperationParser(new JsonMapper(),
            new GatewaySettings(Duration.ofSeconds(1), 1, 0, 10, 8));

    @Test
    void readsWhatARequestOfItsOwnWouldSay() {
        assertThat(parse("{\"get\":\"a/b\"}")).isEqualTo(new BatchOperation.Get(Key.of("a/b")));
        BatchOperation.Write put = write(
                "{\"ttl\":5,\"contentType\":\"a/b\",\"contentEncoding\":\"gzip\",\"value\":\"AAE=\","
                        + "\"ifMatch\":\"*\",\"idempotencyKey\":\"i\",\"put\":\"k\"}");
        assertThat(put.key()).isEqualTo(Key.of("k"));
        assertThat(put.method()).isEqualTo("PUT");
        assertThat(put.options().idempotencyKey()).contains("i");
        assertThat(put.options().conditions()).isEqualTo(new Conditions(new Tags.Any(), null));
        assertThat(put.value()).isEqualTo(new Body("a/b", "gzip", Bytes.wrap(new byte[]{0, 1})));
        assertThat(put.options().timeToLive()).hasSeconds(5);
        BatchOperation.Write delete = write("{\"delete\":\"k\"}");
        assertThat(delete.method()).isEqualTo("DELETE");
        assertThat(delete.options().idempotencyKey()).isEmpty();
        assertThat(delete.options().conditions()).isEqualTo(Conditions.NONE);
    }

    /** An ETag is unquoted in a batch result and quoted in a header. */
    @Test
    void takesATagInBothForms() {
        Version version = new Version(3, 4);
        Conditions expected = write("{\"delete\":\"k\",\"ifMatch\":\"" + version.text() + "\"}").options()
                .conditions();
        assertThat(write("{\"delete\":\"k\",\"ifMatch\":\"\\\"" + version.text() + "\\\"\"}").options().conditions())
                .isEqualTo(expected).isNotEqualTo(Conditions.NONE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{", "[]", "7", "{}", "{\"get\":7}", "{\"get\":null}", "{\"get\":\"\"}",
            "{\"get\":\"a\"}{\"get\":\"b\"}", "{\"get\":\"a\",\"get\":\"b\"}", "{\"get\":\"a\",\"delete\":\"a\"}",
            "{\"get\":\"a\",\"ttl\":\"1s\"}", "{\"put\":\"a\"}", "{\"put\":\"a\",\"text\":\"\",\"value\":\"\"}",
            "{\"put\":\"a\",\"value\":\"?\"}", "{\"put\":\"a\",\"text\":\"\\ud800\"}", "{\"put\":\"a\",\"text\":{}}",
            "{\"put\":\"a\",\"text\":\"\",\"ifMatch\":null}", "{\"put\":\"a\",\"text\":\"\",\"ifmatch\":\"*\"}",
            "{\"put\":\"a\",\"text\":\"\",\"ifMatch\":\"a b\"}", "{\"put\":\"a\",\"text\":\"\",\"ttl\":\"0s\"}",
            "{\"put\":\"a\",\"text\":\"\",\"ttl\":1.5}", "{\"put\":\"a\",\"text\":\"\",\"contentType\":\"text\"}",
            "{\"put\":\"a\",\"text\":\"\",\"idempotencyKey\":\"\"}", "{\"delete\":\"a\",\"text\":\"\"}",
            "{\"get\":\"../a\"}", "{\"get\":\"123456789\"}"})
    void rejectsInvalidOperations(String line) {
        assertThatThrownBy(() -> parse(line)).isInstanceOfSatisfying(Problem.class,
                problem -> assertThat(problem.status()).isEqualTo(400));
    }

    @ParameterizedTest
    @CsvSource(quoteCharacter = '~', value = {"12345678901, text", "AAAAAAAAAAAAAAA=, value"})
    void refusesAValueThatIsTooLarge(String value, String name) {
        assertThatThrownBy(() -> parse("{\"put\":\"a\",\"" + name + "\":\"" + value + "\"}"))
                .isInstanceOfSatisfying(Problem.class, problem -> assertThat(problem.status()).isEqualTo(413));
    }

    @ParameterizedTest
    @ValueSource(strings = {"90", "101", "hello+", "YWJj 90", "YQ==90", "9\\u0030"})
    void rejectsUnpaddedBase64WithLeftoverBitsAndSuggestsText(String value) {
        assertThatThrownBy(() -> parse("{\"put\":\"a\",\"value\":\"" + value + "\"}"))
                .isInstanceOfSatisfying(Problem.class, problem -> assertThat(problem.status()).isEqualTo(400))
                .hasMessageContaining("\"text\"");
    }

    @ParameterizedTest
    @CsvSource({"'', ''", "YQ, a", "YWI, ab", "YWJj, abc", "YR==, a", "YWJj\\nYQ, abca", "YQ==YQ, aa", "'YQ== ', a"})
    void acceptsBase64ThatIsPaddedOrHasNoLeftoverBits(String value, String text) {
        assertThat(write("{\"put\":\"a\",\"value\":\"" + value + "\"}").value()).extracting(Body::value)
                .isEqualTo(Bytes.wrap(text.getBytes(StandardCharsets.UTF_8)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"get\":\"a\"", "\"delete\":\"a\"", "\"put\":\"a\",\"text\":\"b\"",
            "\"put\":\"a\",\"value\":\"YQ\""})
    void treatsANullInAnUnusedFieldAsAbsent(String fields) {
        String nulls = Stream.of("get", "put", "delete", "value", "text", "contentType", "contentEncoding")
                .map(name -> '"' + name + '"').filter(name -> !fields.contains(name)).map(name -> name + ":null,")
                .collect(Collectors.joining());
        assertThat(parse("{" + nulls + fields + "}")).isEqualTo(parse("{" + fields + "}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"value\":null", "\"text\":null", "\"text\":null,\"text\":\"\"",
            "\"text\":\"\",\"ttl\":null", "\"text\":\"\",\"ifNoneMatch\":null",
            "\"text\":\"\",\"idempotencyKey\":null", "\"text\":\"\",\"other\":null"})
    void rejectsAPutWhoseValueOrOptionIsNull(String fields) {
        rejectsInvalidOperations("{\"put\":\"a\"," + fields + "}");
    }

    private BatchOperation.Write write(String line) {
        return (BatchOperation.Write) parse(line);
    }

    private BatchOperation parse(String line) {
        return parser.parse(new ByteArrayInputStream(line.getBytes(StandardCharsets.UTF_8)));
    }
}
