package io.kadmos.http.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.web.MockHttpServletRequest;

import io.kadmos.dht.id.Key;
import io.kadmos.problem.Problem;
import io.kadmos.service.store.OperationIds;

/** Tests header parsing: content types, idempotency keys and dates. */
final class RequestHeadersTest {

    @ParameterizedTest
    @ValueSource(strings = {"text/plain", "text/plain;charset=utf-8", "text/plain ; charset=\"utf-8\"",
            "application/vnd.api+json", "multipart/form-data; boundary=\"a b\\\"c\"", "a/b;", "a/b;;c=d"})
    void keepsContentTypesAsTheyAre(String type) {
        assertThat(RequestHeaders.contentType(with("Content-Type", type))).isEqualTo(type);
    }

    @ParameterizedTest
    @ValueSource(strings = {"text", "text/", "/plain", "text/plain/x", "text plain", "text/plain; charset",
            "text/plain; charset=\"utf-8", "text/plain, text/html", "tëxt/plain"})
    void refusesOtherContentTypes(String type) {
        assertThatThrownBy(() -> RequestHeaders.contentType(with("Content-Type", type))).isInstanceOf(Problem.class);
    }

    @Test
    void limitsContentTypes() {
        String longest = "a/" + "b".repeat(125);
        assertThat(RequestHeaders.contentType(with("Content-Type", longest))).isEqualTo(longest);
        assertThatThrownBy(() -> RequestHeaders.contentType(with("Content-Type", longest + "b")))
                .isInstanceOf(Problem.class);
        assertThat(RequestHeaders.contentType(new MockHttpServletRequest())).isEqualTo("application/octet-stream");
    }

    @ParameterizedTest
    @ValueSource(strings = {"gzip", "br", "gzip, br", "gzip\t,br", "x-my-coding", "GZIP"})
    void keepsContentEncodingsAsTheyAre(String encoding) {
        assertThat(RequestHeaders.contentEncoding(with("Content-Encoding", encoding))).isEqualTo(encoding);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "gzip br", "gzip,", ",gzip", "gzip;q=1", "gz\u001fip", "gzïp", "\"gzip\""})
    void refusesOtherContentEncodings(String encoding) {
        assertThatThrownBy(() -> RequestHeaders.contentEncoding(with("Content-Encoding", encoding)))
                .isInstanceOf(Problem.class);
    }

    @Test
    void limitsContentEncodingsAndJoinsThemInOrder() {
        assertThat(RequestHeaders.contentEncoding(new MockHttpServletRequest())).isEmpty();
        assertThat(RequestHeaders.contentEncoding(with("Content-Encoding", "e".repeat(64)))).hasSize(64);
        assertThatThrownBy(() -> RequestHeaders.contentEncoding(with("Content-Encoding", "e".repeat(65))))
                .isInstanceOf(Problem.class);
        MockHttpServletRequest two = with("Content-Encoding", "gzip");
        two.addHeader("Content-Encoding", "br");
        assertThat(RequestHeaders.contentEncoding(two)).isEqualTo("gzip, br");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a b", "ä", "a\u007f"})
    void refusesOtherIdempotencyKeys(String key) {
        assertThatThrownBy(() -> RequestHeaders.idempotencyKey(with("Idempotency-Key", key)))
                .isInstanceOf(Problem.class);
    }

    @Test
    void limitsIdempotencyKeys() {
        assertThat(RequestHeaders.idempotencyKey(new MockHttpServletRequest())).isEmpty();
        assertThat(RequestHeaders.idempotencyKey(with("Idempotency-Key", "~".repeat(64)))).isPresent();
        assertThatThrownBy(() -> RequestHeaders.idempotencyKey(with("Idempotency-Key", "~".repeat(65))))
                .isInstanceOf(Problem.class);
    }

    /** Every release must compute the same ID, or a write that is retried across an upgrade is applied twice. */
    @Test
    void namesAWriteByItsIdempotencyKeyMethodAndKey() {
        assertThat(OperationIds.hash("retry-1", "PUT", Key.of("a")).hex())
                .isEqualTo("3f33550b18576c0d639a83baaa3c5b5a");
        assertThat(OperationIds.hash("retry-1", "DELETE", Key.of("a")))
                .isNotEqualTo(OperationIds.hash("retry-1", "PUT", Key.of("a")));
    }

    private static MockHttpServletRequest with(String header, String value) {
        MockHttpServletRequest request = new MockHttpServletRequest();
        request.addHeader(header, value);
        return request;
    }
}
