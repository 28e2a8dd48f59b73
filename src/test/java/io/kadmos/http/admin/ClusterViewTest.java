package io.kadmos.http.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.node.NodeStatus;
import io.kadmos.dht.node.PlacementStatus;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.Safeguards;
import io.kadmos.dht.status.TransferStatus;

final class ClusterViewTest {

    private static final Endpoint ENDPOINT = Endpoint.of(new byte[]{10, 0, 0, 1}, 7400);

    @Test
    void countsTheNodesThatBelongToTheCluster() {
        List<NodeStatus.Peer> nodes = List.of(peer("self", NodeState.ACTIVE, 10), peer("empty", NodeState.ACTIVE, 0),
                peer("new", NodeState.JOINING, 0), peer("leaving", NodeState.DRAINING, 3),
                peer("silent", NodeState.SUSPECT, 10), peer("replaced", NodeState.SUSPECT, 0),
                peer("left", NodeState.GONE, 0));

        assertThat(view(nodes, 0, 4096, 0, 0).nodes()).isEqualTo(5);
    }

    @ParameterizedTest
    @CsvSource({"0, 4096, 0, 0, true", "1, 4095, 0, 0, false", "0, 4096, 128, 0, false", "0, 4096, 0, 1, false",
            "0, 0, 0, 0, false"})
    void isSettledWhenNothingMoves(int moving, int active, int incoming, int outgoing, boolean settled) {
        assertThat(view(List.of(), moving, active, incoming, outgoing).settled()).isEqualTo(settled);
    }

    @Test
    void aLayoutWithMissingCopiesDoesNotSurviveAZone() {
        PlacementStatus spread = new PlacementStatus(true, Stream.of("a", "b", "c")
                .map(name -> new PlacementStatus.Share(Id.ofNode("kadmos", name), name, Optional.of(name), 1, 1, false))
                .toList(), List.of(new PlacementStatus.Zone("a", 1, 0)), 0, false, List.of());
        assertThat(view(List.of(), 0, 4096, 0, 0, spread).placement().survivesZoneLoss()).isFalse();
    }

    private static ClusterView view(List<NodeStatus.Peer> nodes, int moving, int active, int incoming, int outgoing) {
        return view(nodes, moving, active, incoming, outgoing, PlacementStatus.NONE);
    }

    private static ClusterView view(List<NodeStatus.Peer> nodes, int moving, int active, int incoming, int outgoing,
            PlacementStatus placement) {
        return ClusterView.of(new NodeStatus("kadmos", Optional.empty(),
                new NodeStatus.Self("self", Id.ofNode("kadmos", "self"), ENDPOINT, NodeState.ACTIVE), nodes, 3,
                new NodeStatus.Slots(4096, active, moving, 17, 0, 0), new NodeStatus.Transfers(
                        new TransferStatus(incoming, 5, 6, 7), new TransferStatus(outgoing, 5, 6, 7), false),
                placement, List.of(), List.of()));
    }

    private static NodeStatus.Peer peer(String name, NodeState state, int slots) {
        return new NodeStatus.Peer(name, Id.ofNode("kadmos", name), new DiskId(1, 2), ENDPOINT, state,
                Optional.of(Duration.ofMillis(1)), Instant.EPOCH, slots, "test", name.equals("self"),
                Optional.empty(), Safeguards.NONE);
    }
}
