package io.kadmos.problem;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import io.kadmos.problem.Problem.Kind;

final class ProblemTest {

    @Test
    void quotesAnInvalidValueAsItWasSent() {
        assertThat(Problem.invalid(Kind.BAD_TTL, "ttl", "-5m", "positive"))
                .hasMessage("invalid value \"-5m\" for ttl: must be positive");
    }

    @Test
    void truncatesALongValueBetweenCharacters() {
        String emoji = Character.toString(0x1f600);
        assertThat(Problem.invalid(Kind.BAD_TTL, "ttl", "x" + emoji.repeat(100), "positive"))
                .hasMessageContaining("\"x" + emoji.repeat(63) + "...\"");
    }
}
