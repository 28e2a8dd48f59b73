package io.kadmos.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.node.NodeStatus.Peer;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.Safeguards;
import io.kadmos.dht.record.StorageReport;
import io.kadmos.dht.status.DuplicateNode;
import io.kadmos.dht.status.SlotActivity;

/** Checks the stop of node a. Each letter is a node; a capital letter is that node with a disk that it has lost. */
final class StopCheckTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
            # slots,  down, leaving, at risk, waiting helps, waiting for
            abc,      '',   '',      0,       false,         ''
            abc,      b,    '',      1,       true,          b
            abc,      '',   b,       1,       true,          b
            abc,      '',   bc,      1,       true,          bc
            abc,      bc,   '',      0,       false,         ''
            aBc,      '',   '',      1,       true,          b
            abc bde,  d,    '',      0,       false,         ''
            abc ade,  bcd,  '',      1,       true,          d
            abcde,    b,    '',      0,       false,         ''
            abcde,    b,    c,       1,       true,          bc
            a,        bcde, '',      1,       false,         ''
            a,        cde,  '',      1,       false,         ''
            ab,       cde,  '',      1,       false,         ''
            a,        de,   '',      1,       true,          ''
            ab,       de,   '',      1,       true,          ''
            abc,      a,    '',      0,       false,         ''
            abc,      ab,   '',      1,       true,          b
            """)
    void aStopIsSafeIfEverySlotWithAMajorityKeepsIt(String slots, String down, String leaving, int atRisk,
            boolean waitingHelps, String waitingFor) {
        StopCheck check = check(Stream.of(slots.split(" ")).map(StopCheckTest::unchanged).toList(), down, leaving);

        assertThat(check.safe()).isEqualTo(atRisk == 0);
        assertThat(check.slotsAtRisk()).isEqualTo(atRisk);
        assertThat(check.waitingHelps()).isEqualTo(waitingHelps);
        assertThat(String.join("", check.waitingFor())).isEqualTo(waitingFor);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # members,  active, down, leaving, safe,  waiting for
            abc>abd,    '',     '',   '',      false, ''
            abc>bcd,    '',     '',   '',      true,  ''
            abc>abd,    '',     c,    '',      false, c
            abc>abd,    a,      c,    '',      false, c
            abc>abd,    b,      c,    '',      false, ''
            abc>abd,    bd,     c,    '',      true,  ''
            abc>bcd,    '',     c,    '',      false, c
            abc>bcd,    d,      c,    '',      true,  ''
            abc>bcd,    b,      '',   b,       false, b
            bce>abd,    a,      ce,   '',      false, ce
            bce>abd,    '',     ce,   '',      false, ''
            abd>abc,    a,      bc,   '',      true,  ''
            abc>abd,    ab,     '',   '',      false, ''
            abc>abd,    abd,    c,    '',      true,  ''
            ab>abc,     '',     '',   '',      false, ''
            a>b,        '',     '',   '',      false, ''
            a>b,        b,      '',   '',      true,  ''
            """)
    void aMovingSlotKeepsItsActiveMajorityAndItsSources(String members, String active,
            String down, String leaving, boolean safe, String waitingFor) {
        String[] epochs = members.split(">", -1);
        var transition = new ConfigurationTransition(configuration(0, epochs[0]), configuration(1, epochs[1]));

        StopCheck check = check(List.of(new SlotActivity(transition, nodes(active), Set.of(), false)), down, leaving);

        assertThat(check.safe()).isEqualTo(safe);
        assertThat(check.waitingHelps()).isEqualTo(!safe);
        assertThat(String.join("", check.waitingFor())).isEqualTo(waitingFor);
    }

    @Test
    void theStateTransferOfARecoveryNeedsAllSurvivors() {
        var recovery = new ConfigurationTransition(configuration(1, "abc"), configuration(9, "abc"));

        assertThat(check(List.of(new SlotActivity(recovery, Set.of(), Set.of(), false)), "", "").safe()).isFalse();
        assertThat(check(List.of(new SlotActivity(recovery, nodes("bc"), Set.of(), false)), "", "").safe()).isTrue();
    }

    @Test
    void aSlotWhoseNewestMembersAreUnknownIsAtRisk() {
        StopCheck check = check(List.of(new SlotActivity(unchanged("bcd").transition(), Set.of(), Set.of(), true)),
                "", "");

        assertThat(check.safe()).isFalse();
        assertThat(check.waitingHelps()).isTrue();
    }

    @Test
    void waitingHelpsOnlyIfASlotWithTwoReplicasCanGetAThird() {
        var slots = List.of(unchanged("ab"));
        Peer a = node('a', NodeState.ACTIVE, 1);
        Peer b = node('b', NodeState.ACTIVE, 0);
        List<Peer> growing = List.of(a, b, node('c', NodeState.ACTIVE, 1));

        assertThat(StopCheck.of(a, growing, slots, 3, _ -> true).detail()).endsWith("being copied to a new replica");
        assertThat(StopCheck.of(a, growing, slots, 2, _ -> true).waitingHelps()).isFalse();
        assertThat(List.of(node('c', NodeState.ACTIVE, 0), node('c', NodeState.DRAINING, 1),
                node('c', NodeState.GONE, 1)))
                .noneMatch(third -> StopCheck.of(a, List.of(a, b, third), slots, 3, _ -> true).waitingHelps());
    }

    @ParameterizedTest
    @CsvSource({"'', false", "b, false", "bc, true"})
    void aSlotWithoutAnActiveMajorityIsAtRiskUntilItsOtherReplicasAreLost(String lost, boolean safe) {
        var transition = new ConfigurationTransition(configuration(0, "ade"), configuration(1, "abc"));
        List<Peer> nodes = "abc".chars().mapToObj(name -> node(name, NodeState.ACTIVE, 1)).toList();

        StopCheck check = StopCheck.of(nodes.getFirst(), nodes,
                List.of(new SlotActivity(transition, nodes("a"), members(lost), false)), 3, _ -> true);

        assertThat(check.safe()).isEqualTo(safe);
        assertThat(check.waitingHelps()).isEqualTo(!safe);
    }

    @Test
    void onlyAProcessWithTheNameOfTheTargetPreventsItsStop() {
        StopCheck safe = check(List.of(unchanged("abc")), "", "");
        DuplicateNode ofOther = new DuplicateNode("b", "10.0.0.8:7400");

        assertThat(safe.beside(List.of(ofOther))).matches(StopCheck::safe).extracting(StopCheck::duplicateNodes)
                .isEqualTo(List.of(ofOther));
        StopCheck check = safe.beside(List.of(ofOther, new DuplicateNode("a", "10.0.0.9:7400")));
        assertThat(check.safe()).isFalse();
        assertThat(check.waitingHelps()).isTrue();
        assertThat(check.detail()).startsWith("another process, at 10.0.0.9:7400, has the name a");
    }

    /** The nodes that are down have been so for minutes. */
    private static StopCheck check(List<SlotActivity> slots, String down, String leaving) {
        List<Peer> nodes = "abcde".chars()
                .mapToObj(name -> node(name, down.indexOf(name) < 0 ? NodeState.ACTIVE : NodeState.SUSPECT, 1))
                .toList();
        Set<Member> lost = members(down + "ABCDE");
        return StopCheck.of(nodes.getFirst(), nodes, slots.stream()
                .map(slot -> new SlotActivity(slot.transition(), slot.active(), lost, slot.isOutdated())).toList(), 3,
                node -> !leaving.contains(node.name()));
    }

    private static Set<Member> members(String letters) {
        return letters.chars().mapToObj(StopCheckTest::member).collect(Collectors.toSet());
    }

    private static SlotActivity unchanged(String members) {
        return new SlotActivity(new ConfigurationTransition(null, configuration(0, members)), nodes(members), Set.of(),
                false);
    }

    private static Set<Id> nodes(String letters) {
        return letters.chars().mapToObj(letter -> member(letter).node()).collect(Collectors.toSet());
    }

    private static Peer node(int name, NodeState state, long freeBytes) {
        return new Peer(Character.toString(name), member(name).node(), member(name).disk(),
                Endpoint.of(new byte[]{10, 0, 0, 1}, 7400), state, Optional.empty(), Instant.EPOCH, 1, "0.3.0", false,
                Optional.of(new StorageReport(0, 0, freeBytes)), Safeguards.NONE);
    }

    private static Configuration configuration(int epoch, String members) {
        return new Configuration(epoch, members.chars().mapToObj(StopCheckTest::member).toList());
    }

    private static Member member(int letter) {
        return new Member(new Id(Character.toLowerCase(letter), 0, 0), new DiskId(letter, 0));
    }
}
