package io.kadmos.dht.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.dht.id.Id;

class ConfigurationTransitionTest {

    /** The last column of each row is the later epoch. As a Java {@code int}, 2³¹ is negative. */
    @ParameterizedTest
    @CsvSource({"1, 2", "2147483647, -2147483648", "1, -1"})
    void epochsAreUnsigned(int earlier, int later) {
        assertThat(in(later).isAfter(earlier)).isTrue();
        assertThat(in(later).isNewerThan(in(earlier))).isTrue();
        assertThat(in(earlier).isAfter(later)).isFalse();
        assertThat(in(earlier).isAfter(earlier)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 1", "-1, 1"})
    void anEpochFollowsAnEarlierOne(int previous, int next) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new ConfigurationTransition(in(previous).current(), in(next).current()));
    }

    @Test
    void onlyARecoveryLeapsOverEpochs() {
        assertThat(in(5).isOfRecovery()).as("the cluster began with it").isFalse();
        assertThat(new ConfigurationTransition(in(4).current(), in(5).current()).isOfRecovery()).isFalse();
        assertThat(new ConfigurationTransition(in(4).current(), in(6).current()).isOfRecovery()).isTrue();
    }

    @Test
    void aRecoveryPreemptsEveryReconfiguration() {
        Ballot change = Decree.ballot(Long.MAX_VALUE, 9);
        Ballot recovery = Decree.recoveryBallot(1, 1);
        assertThat(recovery).isGreaterThan(change);
        assertThat(Decree.isOfRecovery(recovery)).isTrue();
        assertThat(Decree.isOfRecovery(change)).isFalse();
    }

    @Test
    void whereAllMembersAreNewTheFirstIsTheTieBreaker() {
        Configuration next = new Configuration(2, List.of(new Member(new Id(2, 0, 0), new DiskId(2, 2)),
                new Member(new Id(3, 0, 0), new DiskId(3, 3))));
        assertThat(new ConfigurationTransition(in(1).current(), next).tieBreaker())
                .isEqualTo(next.members().getFirst());
    }

    private static ConfigurationTransition in(int epoch) {
        Member member = new Member(Id.ofKey(new byte[]{1}), new DiskId(1, 1));
        return new ConfigurationTransition(null, new Configuration(epoch, List.of(member)));
    }
}
