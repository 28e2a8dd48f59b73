package io.kadmos.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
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
import io.kadmos.dht.record.StorageReport;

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
        StopCheck check = check(Stream.of(slots.split(" "))
                .map(members -> new ConfigurationTransition(null, configuration(0, members))).toList(), down, leaving);

        assertThat(check.safe()).isEqualTo(atRisk == 0);
        assertThat(check.slotsAtRisk()).isEqualTo(atRisk);
        assertThat(check.waitingHelps()).isEqualTo(waitingHelps);
        assertThat(String.join("", check.waitingFor())).isEqualTo(waitingFor);
    }

    @Test
    void aStateTransferNeedsAMajorityOfThePreviousReplicas() {
        var replacing = List.of(new ConfigurationTransition(configuration(0, "abc"), configuration(1, "abd")));

        assertThat(check(replacing, "c", "").waitingFor()).containsExactly("c");
        assertThat(check(replacing, "", "").safe()).isTrue();
    }

    @Test
    void waitingHelpsOnlyIfASlotWithTwoReplicasCanGetAThird() {
        var slots = List.of(new ConfigurationTransition(null, configuration(0, "ab")));
        Peer a = node('a', NodeState.ACTIVE, 1);
        Peer b = node('b', NodeState.ACTIVE, 0);
        List<Peer> growing = List.of(a, b, node('c', NodeState.ACTIVE, 1));

        assertThat(StopCheck.of(a, growing, slots, 3, _ -> true).detail()).endsWith("being copied to a new replica");
        assertThat(StopCheck.of(a, growing, slots, 2, _ -> true).waitingHelps()).isFalse();
        assertThat(List.of(node('c', NodeState.ACTIVE, 0), node('c', NodeState.DRAINING, 1),
                node('c', NodeState.GONE, 1)))
                .noneMatch(third -> StopCheck.of(a, List.of(a, b, third), slots, 3, _ -> true).waitingHelps());
    }

    private static StopCheck check(List<ConfigurationTransition> slots, String down, String leaving) {
        List<Peer> nodes = "abcde".chars()
                .mapToObj(name -> node(name, down.indexOf(name) < 0 ? NodeState.ACTIVE : NodeState.SUSPECT, 1))
                .toList();
        return StopCheck.of(nodes.getFirst(), nodes, slots, 3, node -> !leaving.contains(node.name()));
    }

    private static Peer node(int name, NodeState state, long freeBytes) {
        return new Peer(Character.toString(name), member(name).node(), member(name).disk(),
                Endpoint.of(new byte[]{10, 0, 0, 1}, 7400), state, Optional.empty(), Instant.EPOCH, 1, "0.3.0", false,
                Optional.of(new StorageReport(0, 0, freeBytes)));
    }

    private static Configuration configuration(int epoch, String members) {
        return new Configuration(epoch, members.chars().mapToObj(StopCheckTest::member).toList());
    }

    private static Member member(int letter) {
        return new Member(new Id(Character.toLowerCase(letter), 0, 0), new DiskId(letter, 0));
    }
}
