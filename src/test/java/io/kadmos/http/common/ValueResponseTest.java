package io.kadmos.http.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Read.Value;

/** Tests the dates in responses for a value written by a gateway whose clock was an hour ahead. */
final class ValueResponseTest {

    private static final ResponseBody.Downloads NO_DOWNLOADS = (_, _, _, _) -> {
        throw new AssertionError("the value is small");
    };
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00.9Z");
    private static final String NOW_IN_HTTP = "Thu, 01 Jan 2026 00:00:00 GMT";

    @Test
    void aValueIsNeverNewerThanItsResponse() throws IOException {
        MockHttpServletResponse ahead = notModified(NOW.plusSeconds(3600), "If-None-Match", "*");
        assertThat(ahead.getHeader("Last-Modified")).isEqualTo(NOW_IN_HTTP);
        assertThat(ahead.getHeader("Date")).isEqualTo(NOW_IN_HTTP);
        MockHttpServletResponse behind = notModified(NOW.minusSeconds(5), "If-None-Match", "*");
        assertThat(behind.getHeader("Last-Modified")).isEqualTo("Wed, 31 Dec 2025 23:59:55 GMT");
        assertThat(behind.getHeader("Date")).isEqualTo(NOW_IN_HTTP);
    }

    @Test
    void understandsEveryFormOfADate() throws IOException {
        for (String date : new String[]{"Thu, 01 Jan 2026 00:00:00 GMT", "Thursday, 01-Jan-26 00:00:00 GMT",
                "Thu Jan  1 00:00:00 2026"}) {
            assertThat(notModified(NOW.minusSeconds(3), "If-Modified-Since", date).getStatus()).as(date).isEqualTo(304);
        }
    }

    /** A write gets its version when it starts, so a later value may even have an earlier version. */
    @ParameterizedTest
    @ValueSource(longs = {-1900, -1, 0, 50, 1000})
    void aValueThatChangedAfterAReadIsAlwaysModified(long millisAfterRead) throws IOException {
        String since = Objects.requireNonNull(head(NOW.minusMillis(100), NOW, null).getHeader("Last-Modified"));
        assertThat(since).as("also the date of a client that uses its own clock").isEqualTo(NOW_IN_HTTP);
        Instant rewritten = NOW.plusMillis(millisAfterRead);
        for (Instant now : List.of(NOW.plusMillis(60), NOW.plusSeconds(2), NOW.plusSeconds(60))) {
            MockHttpServletResponse response = head(rewritten, now, since);
            assertThat(response.getStatus()).isEqualTo(200);
            assertThat(response.getHeader("Last-Modified")).as("wget would keep its file").isNotEqualTo(since);
        }
    }

    @Test
    void anUnchangedValueIsNotModifiedFromTheSecondRevalidationOn() throws IOException {
        Instant set = NOW.minusSeconds(60);
        MockHttpServletResponse response = head(set, NOW, null);
        for (int status : List.of(200, 304, 304)) {
            response = head(set, NOW, response.getHeader("Last-Modified"));
            assertThat(response.getStatus()).isEqualTo(status);
        }
    }

    private static MockHttpServletResponse head(Instant set, Instant now, @Nullable String since) throws IOException {
        MockHttpServletRequest request = MockRequests.connected("HEAD", "/kv/a");
        if (since != null) {
            request.addHeader("If-Modified-Since", since);
        }
        MockHttpServletResponse response = new MockHttpServletResponse();
        new ValueResponse(new Value(new Version(HybridClock.at(set), 1), new Body("a/b", Bytes.EMPTY), null), request,
                response, now).write(Conditions.NONE, NO_DOWNLOADS);
        return response;
    }

    private static MockHttpServletResponse notModified(Instant set, String header, String value) throws IOException {
        MockHttpServletRequest request = new MockHttpServletRequest("GET", "/kv/a");
        request.addHeader(header, value);
        MockHttpServletResponse response = new MockHttpServletResponse();
        Version version = new Version(HybridClock.at(set), 1);
        new ValueResponse(new Value(version, new Body("a/b", Bytes.EMPTY), null), request, response, NOW)
                .write(EntityTags.conditions(request), NO_DOWNLOADS);
        return response;
    }
}
