package io.kadmos.http.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.web.MockHttpServletRequest;

import io.kadmos.dht.id.Id;
import io.kadmos.problem.Problem;

final class QueryTest {

    @ParameterizedTest
    @CsvSource({"ttl=30s,30s", "a=b&ttl=30s&c,30s", "ttl=a+b,a b", "ttl=a%2Bb,a+b", "tt%6C=1,1", "ttl=a=b,a=b",
            "ttl,''",
            "ttl=,''"})
    void decodesAsFormsDo(String query, String value) {
        assertThat(new Query(query).once("ttl")).contains(value);
    }

    @Test
    void anAbsentQueryHasNoParameters() {
        assertThat(new Query(null).once("ttl")).isEmpty();
        assertThat(new Query("").once("ttl")).isEmpty();
        assertThat(new Query("TTL=1&xttl=2").once("ttl")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ttl=1&ttl=2", "ttl=1&ttl=1", "ttl&ttl", "ttl=%", "ttl=%zz", "%zz=1"})
    void refusesRepetitionsAndBadEscapes(String query) {
        assertThatThrownBy(() -> new Query(query).once("ttl")).isInstanceOf(Problem.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"add=1", "append", "touch", "lock", "renew=a", "unlock=a", "lockkey=a", "LockKey=a",
            "lock_key=a", "lock-key=a", "lokKey=a", "lcokKey=a", "lockKy=a", "lockKeys=a"})
    void aReadRejectsOnlyTheFunctionsOfWritesAndAMisspeltGuard(String query) {
        assertThatThrownBy(() -> checkRead(query)).isInstanceOf(Problem.class)
                .hasMessageContaining('"' + query.split("=", 2)[0] + '"');
        checkRead("ttl=1s&consistency=local&&t=1&url=a&_=2&lockKey=a&ID=b&locale=de&block=1&key=a&address=a&");
        checkRead(null);
    }

    @Test
    void readsIds() {
        Id id = Id.ofKey(new byte[]{1});
        assertThat(new Query("node=" + id.hex()).id(Parameter.NODE)).contains(id);
        assertThat(new Query("key=a").id(Parameter.NODE)).isEmpty();
        assertThatThrownBy(() -> new Query("node=abc").id(Parameter.NODE)).isInstanceOf(Problem.class)
                .hasMessageContaining("for node: must be 40 hexadecimal digits");
    }

    private static void checkRead(@Nullable String query) {
        MockHttpServletRequest request = new MockHttpServletRequest("GET", "/kv/k");
        request.setQueryString(query);
        HttpEndpoint.READ.check(request);
    }

    @ParameterizedTest
    @CsvSource({"values,true", "values=True,true", "values=TRUE,true", "values=False,false", "other,false"})
    void acceptsABooleanInAnyLetterCase(String query, boolean expected) {
        assertThat(new Query(query).flag(Parameter.VALUES)).isEqualTo(expected);
    }
}
