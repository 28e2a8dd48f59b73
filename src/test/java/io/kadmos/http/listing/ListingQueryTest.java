package io.kadmos.http.listing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.web.MockHttpServletRequest;

import io.kadmos.dht.record.KeyRange;
import io.kadmos.http.common.HttpEndpoint;
import io.kadmos.http.common.Query;
import io.kadmos.problem.Problem;

final class ListingQueryTest {

    private static final int MAX_LIMIT = 500;

    @Test
    void everyParameterMayBeLeftOut() {
        assertThat(parse(null)).isEqualTo(new ListingQuery(KeyRange.of("", ""), 100, false));
        assertThat(ListingQuery.parse(new Query(null), 7).limit()).isEqualTo(7);
        assertThat(parse("prefix=caf%C3%A9+&delimiter=%2F&after=&limit=500"))
                .isEqualTo(new ListingQuery(KeyRange.of("caf\u00e9 ", "/"), 500, false));
    }

    @Test
    void aPageMayContinueAfterWhateverTheOneBeforeItSaid() {
        assertThat(parse("prefix=a/&after=a/%1F").range()).isEqualTo(KeyRange.of("a/", "").after("a/\u001f"));
    }

    @ParameterizedTest
    @CsvSource({"limit=0, limit", "limit=501, limit", "limit=-1, limit", "limit=, limit", "limit=99999999999, limit",
            "limit=\u0661, limit", "limit=1&limit=2, only once", "prefix=%00, control character",
            "delimiter=%0A, control character", "prefix=%zz, percent-encoding",
            "before=, must not be empty", "before, must not be empty", "before=a&before=b, only once"})
    void errorsNameTheParameter(String query, String detail) {
        assertThatThrownBy(() -> parse(query)).isInstanceOfSatisfying(Problem.class, problem -> {
            assertThat(problem.status()).isEqualTo(400);
            assertThat(problem).hasMessageContaining(detail);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"prefx", "befor", "consistancy", "cursor", "page", "reverse", "initial"})
    void rejectsAnUnknownNameAndListsTheAcceptedOnes(String name) {
        assertThatThrownBy(() -> parse(name + "=1")).hasMessageContainingAll('"' + name + '"', "prefix, after, before");
    }

    @Test
    void nothingIsLongerThanAKey() {
        assertThat(parse("prefix=" + "x".repeat(512)).range().prefix().length()).isEqualTo(512);
        assertThatThrownBy(() -> parse("before=" + "x".repeat(513))).hasMessageContaining("512 bytes");
        assertThatThrownBy(() -> parse("after=" + "x".repeat(513))).hasMessageContaining("512 bytes");
    }

    private static ListingQuery parse(@Nullable String query) {
        MockHttpServletRequest request = new MockHttpServletRequest("GET", "/kv/");
        request.setQueryString(query);
        HttpEndpoint.LIST.check(request);
        return ListingQuery.parse(new Query(query), MAX_LIMIT);
    }
}
