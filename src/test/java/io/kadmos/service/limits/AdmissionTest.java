package io.kadmos.service.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

import io.kadmos.problem.Problem;

final class AdmissionTest {

    @Test
    void admitsRequestsUpToTheLimit() {
        Admission admission = new Admission(2, 1 << 20);
        admission.enter();
        admission.enter();
        assertThatThrownBy(admission::enter).isInstanceOfSatisfying(Problem.class, problem -> {
            assertThat(problem.status()).isEqualTo(503);
            assertThat(problem.headers()).containsEntry("Retry-After", "1");
        });
        assertThat(admission.inFlight()).isEqualTo(2);
        admission.leave();
        admission.enter();
        assertThat(admission.inFlight()).isEqualTo(2);
    }

    @Test
    void aLargeBodyCannotTakeTheLastBytesByGrowingALittle() {
        Admission admission = new Admission(2, 1 << 20, Duration.ofMillis(10));
        admission.reserve(7 << 17);
        assertThatThrownBy(() -> admission.grow(16_384, 20_000, 20_000)).hasMessageContaining("memory");
        assertThat(admission.tryReserve(16_384)).isTrue();
    }

    @Test
    void onlySmallRequestsMayExceedTheBudget() {
        Admission admission = new Admission(2, 0);
        assertThat(admission.tryReserve(1)).isFalse();
        assertThat(admission.single().tryReserve(16_385)).isFalse();
        assertThat(admission.single().tryReserve(16_384)).isTrue();
        MemoryBudget account = admission.newAccount();
        account.reserve(16_000);
        assertThat(account.tryReserve(1_000)).isFalse();
        account.release(16_000);
        account.reserve(16_384);
        assertThat(admission.bytes()).isEqualTo(2 * 16_384);
    }

    @Test
    void keepsTheLastBytesForSmallPieces() {
        Admission admission = new Admission(2, 1 << 20);
        admission.reserve(900_000);
        assertThatThrownBy(() -> admission.reserve(100_000)).isInstanceOfSatisfying(Problem.class, problem -> {
            assertThat(problem.status()).isEqualTo(503);
            assertThat(problem.headers()).containsEntry("Retry-After", "1");
            assertThat(problem).hasMessageContaining("memory");
        });
        admission.reserve(16_384);
        assertThat(admission.bytes()).isEqualTo(916_384);
        admission.release(900_000);
        admission.reserve(100_000);
        assertThat(admission.bytes()).isEqualTo(116_384);
    }
}
