package io.kadmos.dht.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.membership.MembershipStatus;
import io.kadmos.dht.membership.NarrowPaths;
import io.kadmos.dht.membership.clock.Skew;
import io.kadmos.dht.membership.clock.Skew.Level;
import io.kadmos.dht.node.Readiness.Reason;

class ReadinessRuleTest {

    private static final Skew FINE = new Skew(Duration.ZERO, Level.FINE);

    private static final QuorumCoverage ALONE = new QuorumCoverage(2, 4);
    private static final QuorumCoverage THREE_OF_FOUR = new QuorumCoverage(3, 4);

    @Test
    void aNodeOfAClusterWithEnoughOthersIsReady() {
        assertThat(judge(bootstrapped(FINE)).isReady()).isTrue();
    }

    @Test
    void aNodeThatMetAnotherClusterOfItsNameReportsItAndContinuesServing() {
        MembershipStatus met = new MembershipStatus(true, List.of(), Optional.empty(), Optional.empty(),
                Optional.of("node x belongs to another cluster"), FINE, false, NarrowPaths.NONE);
        assertThat(judge(met).isReady()).isTrue();
        assertThat(judge(met).message()).contains("node x belongs to another cluster");
    }

    @Test
    void anInitialMemberNamesThoseItWaitsFor() {
        MembershipStatus status = blank(List.of("b", "c"), Optional.empty());
        assertThat(judge(status).reason()).isEqualTo(Reason.FORMING);
        assertThat(judge(status).message()).contains("b, c");
    }

    @Test
    void anInitialMemberThatMissesNoneSaysForWhatItWaits() {
        assertThat(judge(blank(List.of(), Optional.empty())).message())
                .contains("waiting for the bootstrap coordinator");
    }

    @Test
    void aDisagreementTakesPrecedenceOverMissingMembers() {
        assertThat(judge(blank(List.of("b"), Optional.of("b was told other members"))).message())
                .isEqualTo("b was told other members");
    }

    @Test
    void aNodeThatOnlyJoinsSaysWhatToCheck() {
        Readiness readiness = ReadinessRule.judge(blank(List.of(), Optional.empty()), false, ALONE, Optional.empty(),
                false);
        assertThat(readiness.reason()).isEqualTo(Reason.JOINING);
        assertThat(readiness.message()).contains("kadmos.peer.seeds");
    }

    @Test
    void aNodeWithoutAQuorumIsIsolated() {
        assertThat(ReadinessRule.judge(bootstrapped(FINE), true, ALONE, Optional.empty(), false))
                .isEqualTo(new Readiness(Reason.ISOLATED, "a quorum is reachable for only 2 of 4 slots; check that"
                        + " the other nodes are running with their original disks and that UDP traffic passes"));
    }

    @Test
    void aDrainingNodeReportsItsProgress() {
        assertThat(ReadinessRule.judge(bootstrapped(FINE), true, THREE_OF_FOUR, Optional.of("1 of 2 slots"), false))
                .isEqualTo(new Readiness(Reason.DRAINING, "1 of 2 slots"));
    }

    @Test
    void anotherSecretIsNamedWhileItKeepsTheNodeAlone() {
        assertThat(ReadinessRule.judge(bootstrapped(FINE), true, ALONE, Optional.empty(), true).reason())
                .isEqualTo(Reason.AUTH_MISMATCH);
        assertThat(ReadinessRule.judge(bootstrapped(FINE), true, THREE_OF_FOUR, Optional.empty(), true).isReady())
                .isTrue();
        assertThat(
                ReadinessRule.judge(blank(List.of("b"), Optional.empty()), true, THREE_OF_FOUR, Optional.empty(), true)
                        .message())
                .contains("kadmos.cluster.secret");
    }

    @Test
    void aClockThatIsFarOffMakesTheNodeUnreadyAndASmallSkewDoesNot() {
        assertThat(judge(bootstrapped(new Skew(Duration.ofSeconds(-11), Level.UNREADY))).reason())
                .isEqualTo(Reason.CLOCK_SKEW);
        assertThat(judge(bootstrapped(new Skew(Duration.ofSeconds(1), Level.ALARM))).isReady()).isTrue();
        Readiness stepped = judge(bootstrapped(new Skew(Duration.ofHours(3), Level.ALARM)));
        assertThat(stepped.isReady()).isTrue();
        assertThat(stepped.message()).contains("the wall clock has jumped by 10800000 ms");
    }

    @Test
    void aNodeBehindANarrowLinkIsNotReadyAndSaysWhatToDo() {
        Readiness readiness = judge(bootstrapped(new NarrowPaths(List.of("b", "c"), true)));
        assertThat(readiness.reason()).isEqualTo(Reason.MTU);
        assertThat(readiness.message()).contains("kadmos.peer.max-datagram-bytes", "to or from b, c");
    }

    @Test
    void aNodeWithOneNarrowPathOfManyReportsItAndIsReady() {
        Readiness readiness = judge(bootstrapped(new NarrowPaths(List.of("b"), false)));
        assertThat(readiness.isReady()).isTrue();
        assertThat(readiness.message()).contains("serving, but datagrams", "to or from b");
    }

    @Test
    void aNameConflictTakesPrecedenceOverOtherReasons() {
        MembershipStatus taken = new MembershipStatus(false, List.of("b"), Optional.empty(), Optional.of("taken"),
                Optional.empty(), FINE, false, NarrowPaths.NONE);
        assertThat(judge(taken)).isEqualTo(new Readiness(Reason.DUPLICATE_NAME, "taken"));
    }

    private static Readiness judge(MembershipStatus status) {
        return ReadinessRule.judge(status, true, THREE_OF_FOUR, Optional.empty(), false);
    }

    private static MembershipStatus bootstrapped(Skew skew) {
        return new MembershipStatus(true, List.of(), Optional.empty(), Optional.empty(), Optional.empty(), skew, false,
                NarrowPaths.NONE);
    }

    private static MembershipStatus bootstrapped(NarrowPaths narrow) {
        return new MembershipStatus(true, List.of(), Optional.empty(), Optional.empty(), Optional.empty(), FINE, false,
                narrow);
    }

    private static MembershipStatus blank(List<String> missing, Optional<String> disagreement) {
        return new MembershipStatus(false, missing, disagreement, Optional.empty(), Optional.empty(), FINE, false,
                NarrowPaths.NONE);
    }
}
