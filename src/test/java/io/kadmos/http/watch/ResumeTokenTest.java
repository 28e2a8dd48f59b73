package io.kadmos.http.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.problem.Problem;

final class ResumeTokenTest {

    private static final ResumeToken OURS = new ResumeToken(Id.parse("973685d6bcc604da95c97dff96ad2031f74c63f0"));
    private static final ResumeToken THEIRS = new ResumeToken(Id.parse("be70bf6dfbaab89b1fe42def7f669793f7a26fea"));
    private static final long POSITION = 0x01a2_1234_5678_0003L;

    @ParameterizedTest
    @ValueSource(longs = {1, POSITION, 0x01a2_1234_5400_0000L, 0x01a2_1234_57ff_ffffL, Long.MAX_VALUE})
    void roundsDownByAboutASecondAtMostAndOnlyOnce(long position) {
        String id = OURS.of(position);
        long resumed = ResumeToken.parse(id);
        assertThat(id).matches("1-[0-9a-f]{16}");
        assertThat(resumed).isBetween(position - HybridClock.span(Duration.ofMillis(1_024)), position);
        assertThat(OURS.of(resumed)).isEqualTo(id);
        assertThat(OURS.isForeign(resumed)).isFalse();
    }

    @Test
    void recognizesTheIdsOfAnotherCluster() {
        assertThat(OURS.isForeign(ResumeToken.parse(THEIRS.of(POSITION)))).isTrue();
    }

    /** A different tag would make every later release reject the IDs of this one. */
    @Test
    void tagOfAClusterNeverChanges() {
        assertThat(OURS.of(POSITION)).isEqualTo("1-01a212345431b5b8");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1-01a2123456780000", "1-01a2123456780003", "1-01a212345678ffff"})
    void acceptsTheUntaggedIdsOfEarlierVersions(String id) {
        assertThat(OURS.isForeign(ResumeToken.parse(id))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1", "1-", "1-0000000000000000", "1-00000000000000012", "2-0000000000000001",
            "1-000000000000000G", "1-000000000000000A", "1-ffffffffffffffff", "0000000000000001",
            " 1-0000000000000001"})
    void rejectsMalformedTokens(String text) {
        assertThatThrownBy(() -> ResumeToken.parse(text)).isInstanceOfSatisfying(Problem.class,
                problem -> assertThat(problem.status()).isEqualTo(400));
    }
}
