package io.kadmos.demo;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

import io.kadmos.demo.NodeLauncher.Launched;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.node.Readiness;

/** One node of the demo, whether it runs or not. Any thread may read it, and one thread at a time may change it. */
final class DemoNode {

    /** The event loop of a node that is stopping drops its tasks, so a query may never complete. */
    private static final long QUERY_TIMEOUT_SECONDS = 5;

    private final int number;
    private final NodeLauncher launcher;
    private volatile @Nullable Launched launched;
    private volatile State stateWhileDown = State.STOPPED;

    /** The states in {@code GET /demo}. */
    enum State {
        STARTING, RUNNING, DRAINING, DRAINED, STOPPED
    }

    DemoNode(int number, NodeLauncher launcher) {
        this.number = number;
        this.launcher = launcher;
    }

    int number() {
        return number;
    }

    String name() {
        return DemoLayout.name(number);
    }

    boolean hasGateway() {
        return DemoLayout.hasGateway(number);
    }

    boolean isUp() {
        return launched != null;
    }

    void start() {
        stateWhileDown = State.STARTING;
        try {
            launched = launcher.launch(number);
        } finally {
            stateWhileDown = State.STOPPED;
        }
    }

    /** Stops the node if it is up, and keeps its data. */
    void stop(State next) {
        Launched stopping = launched;
        if (stopping != null) {
            stateWhileDown = next;
            launched = null;
            stopping.stop().run();
        }
    }

    /** Starts the drain of a node that is up. */
    void drain() {
        Optional.ofNullable(launched).orElseThrow().node().drain().join();
    }

    /** Asks the node, because a drain may also have been requested through its own gateway. */
    State state() {
        return ask(Node::drainStatus).map(drain -> switch (drain.state()) {
            case DRAINING, FAILED -> State.DRAINING;
            case DRAINED -> State.DRAINED;
            case IDLE -> readiness().map(Readiness::reason)
                    .filter(reason -> reason != Readiness.Reason.FORMING && reason != Readiness.Reason.JOINING)
                    .isPresent() ? State.RUNNING : State.STARTING;
        }).orElseGet(() -> isUp() ? State.STARTING : stateWhileDown);
    }

    /** Empty if the node is down or does not respond. */
    Optional<Readiness> readiness() {
        return ask(Node::readiness);
    }

    private <T> Optional<T> ask(Function<Node, CompletableFuture<T>> query) {
        return Optional.ofNullable(launched).flatMap(up -> query.apply(up.node())
                .orTimeout(QUERY_TIMEOUT_SECONDS, TimeUnit.SECONDS).thenApply(Optional::of)
                .exceptionally(_ -> Optional.empty()).join());
    }
}
