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
            "delimiter=%0A, control character", "prefx=a, did you mean", "prefix=%zz, percent-encoding",
            "before=, must not be empty", "before, must not be empty", "before=a&before=b, only once",
            "reverse=true, ascending", "reverse, ascending", "start=a, ?after=", "start-after=a, ?after=",
            "startAfter=a, ?after=", "end=a, ?before=", "offset=10, ?after="})
    void errorsNameTheParameter(String query, String detail) {
        assertThatThrownBy(() -> parse(query)).isInstanceOfSatisfying(Problem.class, problem -> {
            assertThat(problem.status()).isEqualTo(400);
            assertThat(problem).hasMessageContaining(detail);
        });
    }

    @Test
    void ignoresParametersOfOtherStoresThatAskForNothing() {
        assertThat(parse("reverse=false&offset=0")).isEqualTo(parse(null));
    }

    @ParameterizedTest
    @ValueSource(strings = {"next=a", "cursor=17", "cursor=1", "marker=a", "key-marker=a", "continuation-token=a",
            "NextToken=a", "pageToken=a", "page_token=a", "continue=a", "starting_after=a", "$skip=10",
            "%24skiptoken=a",
            "page=2", "page=10", "page=b2s", "page%5Bnumber%5D=2", "page%5Bcursor%5D=a", "startIndex=11", "last=a",
            "cursor=&cursor=a"})
    void rejectsALaterPageOfAnotherApiUnlessAfterSelectsIt(String query) {
        assertThatThrownBy(() -> parse(query)).hasMessageContaining("as ?after=");
        assertThat(parse(query + "&after=a")).isEqualTo(parse("after=a"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"order=desc", "order=DESC&after=a", "sort=descending", "direction=desc", "sort=-key",
            "sort=key,desc", "sort=key:desc", "$orderby=key+desc", "sort_order=DESCEND", "descending=true", "desc",
            "ascending=false", "ScanIndexForward=false"})
    void rejectsADescendingOrder(String query) {
        assertThatThrownBy(() -> parse(query)).hasMessageContaining("ascending order");
    }

    @ParameterizedTest
    @ValueSource(strings = {"page=1", "page=0", "page=", "page=1&page=1", "startIndex=1", "next", "next=", "cursor=0",
            "cursor=null", "cursor=None", "marker=undefined", "$skip=0", "order=asc", "order=", "sort=key",
            "sort=description",
            "sort=key&sort=-size", "sort=key,-size", "$orderby=key+asc,size+desc", "descending=false", "desc=a+note",
            "ascending=true", "per_page=10", "sort=%zz", "other=%zz", "=a"})
    void ignoresWhatAsksForTheFirstPageInAscendingOrder(String query) {
        assertThat(parse(query)).isEqualTo(parse(null));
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
