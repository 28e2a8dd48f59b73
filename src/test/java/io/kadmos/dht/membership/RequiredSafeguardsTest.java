package io.kadmos.dht.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.membership.MembershipFixture.Resident;
import io.kadmos.dht.record.Safeguards;

/** Which nodes require access settings because of their peers (protocol.md D6). */
final class RequiredSafeguardsTest {

    private static final List<String> INITIAL = List.of("node-0", "node-1", "node-2");
    private static final List<Endpoint> SEEDS = IntStream.range(0, 3).mapToObj(MembershipFixture::endpoint).toList();
    private static final Safeguards BOTH = Safeguards.TOKENS.with(Safeguards.POLICIES);
    private static final Safeguards NONE = Safeguards.NONE;

    private final MembershipFixture town = new MembershipFixture(1);
    private int nodes;

    @Test
    void nodesThatJoinTogetherAllRequireTheSettingsOfTheCluster() {
        start(BOTH, BOTH, BOTH);

        assertThat(start(NONE, NONE)).extracting(RequiredSafeguardsTest::safeguards)
                .allMatch(each -> each.lacksMode() && each.lacksPolicies());
    }

    @Test
    void anInitialMemberRequiresTheSettingsOfTheOthers() {
        assertThat(safeguards(start(BOTH, BOTH, NONE).getLast())).matches(Safeguards::lacksMode)
                .matches(Safeguards::lacksPolicies);
    }

    @Test
    void servingNodesKeepServingWhileTheOthersGetTokensAndPolicies() {
        List<Resident> cluster = start(NONE, NONE, NONE);
        cluster.subList(0, 2).forEach(each -> restart(each, BOTH));
        assertThat(safeguards(cluster.getLast()).lacksAny()).isFalse();

        restart(cluster.getLast(), NONE);
        assertThat(safeguards(cluster.getLast()).lacksAny()).isFalse();
    }

    @Test
    void oneMemberWithTokensSufficesButOneWithoutPoliciesExcuses() {
        restart(start(NONE, NONE, NONE).getFirst(), BOTH);

        assertThat(safeguards(start(NONE).getFirst())).matches(Safeguards::lacksMode)
                .matches(each -> !each.lacksPolicies());
    }

    @Test
    void aPoliciesFileIsNoLongerRequiredOnceAnotherMemberServesWithoutIt() {
        Resident first = start(BOTH, BOTH, BOTH).getFirst();
        Resident joiner = start(Safeguards.TOKENS).getFirst();
        assertThat(safeguards(joiner).lacksAny()).isTrue();

        restart(first, Safeguards.TOKENS);

        assertThat(List.of(first, joiner)).noneMatch(each -> safeguards(each).lacksAny());
    }

    private List<Resident> start(Safeguards... settings) {
        List<Resident> started = List.of(settings).stream().map(each -> {
            Resident node = town.settle("node-" + nodes, nodes, nodes < INITIAL.size() ? INITIAL : List.of(), SEEDS);
            nodes++;
            node.safeguards = each;
            node.start();
            return node;
        }).toList();
        town.loop.run(Duration.ofSeconds(30));
        assertThat(started).allMatch(each -> each.bootstrapped.size() == 1);
        return started;
    }

    private void restart(Resident node, Safeguards settings) {
        node.crash();
        node.safeguards = settings;
        node.start();
        town.loop.run(Duration.ofSeconds(30));
    }

    private static Safeguards safeguards(Resident node) {
        return node.membership().introduction().announcement().profile().safeguards();
    }
}
