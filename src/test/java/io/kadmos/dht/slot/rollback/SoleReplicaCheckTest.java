package io.kadmos.dht.slot.rollback;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.register.ThreeReplicaFixture;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.slot.ConfigurationGossip;
import io.kadmos.dht.slot.SlotContext;
import io.kadmos.dht.slot.transfer.LoneReplica;
import io.kadmos.dht.storage.NodeMetadata;

class SoleReplicaCheckTest {

    private static final Contact PEER = LoneReplica.OTHER_CONTACT;

    private final ThreeReplicaFixture trio = new ThreeReplicaFixture();
    private final SlotContext context = trio.first.context;
    private final NodeMetadata metadata = new NodeMetadata(trio.first.disk);
    private final List<Consumer<CallResult>> requests = new ArrayList<>();
    private final SoleReplicaCheck solitude = new SoleReplicaCheck(context, metadata,
            new ConfigurationGossip(context, List::of, (_, _, _, done) -> requests.add(done)));

    @Test
    void aDiskThatKnowsOfNoOtherNodeIsTrustedAtOnce() {
        solitude.start();
        assertThat(isTrustedAlone()).isTrue();
    }

    @Test
    void aDiskThatKnowsOfOthersIsTrustedAfterASecondOfSilence() {
        startAmongOthers();
        trio.pass(ofMillis(999));
        assertThat(isTrustedAlone()).isFalse();
        trio.pass(ofMillis(1));
        assertThat(isTrustedAlone()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"ACTIVE", "DRAINING"})
    void theResponseOfANodeThatIsActiveEndsTheWait(NodeState state) {
        startAmongOthers();
        solitude.entered(PEER, state);
        assertThat(isTrustedAlone()).isFalse();
        requests.getFirst().accept(new CallResult.Responded(new Response.Transitions(List.of(), false), ofMillis(1)));
        assertThat(isTrustedAlone()).isTrue();
    }

    @Test
    void aNodeThatIsJoiningIsNotAsked() {
        startAmongOthers();
        solitude.entered(PEER, NodeState.JOINING);
        assertThat(requests).isEmpty();
    }

    @Test
    void onlyThreeNodesAreAsked() {
        startAmongOthers();
        for (int i = 0; i < 10; i++) {
            solitude.entered(new Contact(new Id(0, i, 0), PEER.endpoint()), NodeState.ACTIVE);
        }
        assertThat(requests).hasSize(3);
    }

    private void startAmongOthers() {
        metadata.rememberPeers(List.of(PEER));
        solitude.start();
    }

    private boolean isTrustedAlone() {
        return context.table().trust().covers(new Configuration(1, List.of(context.self())));
    }
}
