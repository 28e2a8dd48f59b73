package io.kadmos.dht.slot.departure;

import static io.kadmos.dht.slot.PlayedCluster.MOMENT;
import static io.kadmos.dht.slot.PlayedCluster.SLOT;
import static io.kadmos.dht.slot.PlayedCluster.TICK;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Request.AskRelease;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Decree;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.rpc.HandlerRegistry;
import io.kadmos.dht.rpc.RequestHandler;
import io.kadmos.dht.slot.PlayedCluster;

/** Tests the release of a drained node. By default, the second node is the only member of every slot. */
class DrainReleaseTest {

    private final PlayedCluster cluster = new PlayedCluster();
    private final Member departing = cluster.joiner;
    private final List<List<Member>> proposed = new ArrayList<>();
    private final DrainRelease releases = new DrainRelease(cluster.context, proposed::stream);

    @Test
    void awaitsTheOtherMembersOfSlotsOfOneOrTwo() {
        cluster.place(2, cluster.successors);
        assertThat(releases.awaited()).containsExactly(cluster.second);
        cluster.place(1, List.of(cluster.self, cluster.third));
        assertThat(releases.awaited()).containsExactlyInAnyOrder(cluster.second, cluster.third);
    }

    @Test
    void asksASilentMemberOneRequestAtATimeAndContinuesWaiting() {
        cluster.silence(cluster.second);
        releases.ask();
        releases.ask();
        cluster.pass(TICK.plus(MOMENT));
        releases.ask();
        assertThat(cluster.asked(cluster.second, AskRelease.class)).hasSize(2)
                .containsOnly(new AskRelease(cluster.self.disk()));
        assertThat(releases.awaited()).containsExactly(cluster.second);
    }

    @Test
    void needsTwoReleasesFromEachMember() {
        for (int round = 0; round < 2; round++) {
            releases.ask();
            assertThat(releases.awaited()).containsExactly(cluster.second);
            cluster.pass(MOMENT);
        }
        releases.ask();
        assertThat(releases.awaited()).isEmpty();
    }

    @Test
    void keepsTheOtherMemberOfASlotOfTwoButNotAnotherDiskOfItsNode() {
        cluster.place(1, List.of(cluster.self, departing));
        assertThat(isReleased(departing)).isFalse();
        assertThat(isReleased(new Member(departing.node(), new DiskId(7, 7)))).isTrue();
    }

    @Test
    void keepsTheOnlySuccessorOfItsRows() {
        cluster.place(1, List.of(cluster.self));
        cluster.move(SLOT, List.of(departing));
        assertThat(isReleased(departing)).isFalse();
    }

    @Test
    void keepsANodeThatItHasAcceptedAsANextMember() {
        cluster.place(1, List.of(cluster.self));
        assertThat(isReleased(departing)).isTrue();
        cluster.change(SLOT,
                state -> state.accepting(new Decree(Decree.ballot(1, 1), List.of(cluster.self, departing))));
        assertThat(isReleased(departing)).isFalse();
    }

    @Test
    void keepsANodeThatItIsProposing() {
        proposed.add(List.of(cluster.self, departing));
        assertThat(isReleased(departing)).isFalse();
    }

    @Test
    void releasesOneOfThreeMembers() {
        cluster.place(1, List.of(cluster.self, cluster.second, departing));
        assertThat(isReleased(departing)).isTrue();
    }

    /** The node's information about other slots may be long out of date. */
    @Test
    void leavesSlotsInWhichItHasNoPartToTheirMembers() {
        cluster.place(1, List.of(cluster.second, departing));
        assertThat(isReleased(departing)).isTrue();
    }

    private boolean isReleased(Member asker) {
        List<Response> given = new ArrayList<>();
        releases.register(new HandlerRegistry() {
            @Override
            public <R extends Request> void on(Class<R> type, RequestHandler<? super R> handler) {
                handler.handle(type.cast(new AskRelease(asker.disk())),
                        cluster.membership.contact(asker.node()).orElseThrow(), given::add);
            }
        });
        return given.getFirst() instanceof Response.Released;
    }
}
