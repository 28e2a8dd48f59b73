package io.kadmos.demo;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;

import io.kadmos.demo.DemoNode.State;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * The nodes of the demo, and the rules for adding, stopping, starting and draining them. Changes run one at a time and
 * throw a {@link Problem} if they are rejected. Thread-safe.
 *
 * <p>
 * No order of changes loses data. A stopped node keeps its directory, and a slot moves only while it has a majority, so
 * starting the nodes again makes every key available. A draining node stops only after it has handed over everything.
 * One gateway always remains, so that the user can still start the other nodes.
 */
final class DemoNodes implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DemoNodes.class);
    /** With fewer nodes, a drain would leave keys with fewer copies. */
    private static final int MIN_RUNNING = 3;
    private static final int CONFLICT = 409;
    private static final Duration DRAIN_POLL = Duration.ofMillis(200);

    private final DemoLayout layout;
    private final NodeLauncher launcher;
    private final List<DemoNode> nodes = new CopyOnWriteArrayList<>();
    private volatile boolean isClosed;

    DemoNodes(DemoLayout layout, Class<?> application) {
        this.layout = layout;
        this.launcher = new NodeLauncher(layout, application, self -> new DemoController(this, layout, self));
    }

    List<DemoNode> all() {
        return List.copyOf(nodes);
    }

    boolean isClosed() {
        return isClosed;
    }

    /**
     * Starts the nodes of the layout, one after the other. Creating a database takes a dozen syncs, and running nodes
     * sync what they learn about each new node. So most databases are created while the first node is still alone. The
     * other nodes then arrive in quick succession, and one sync covers many of them.
     */
    synchronized void startAll() {
        try {
            startUpTo(1);
            for (int number = DemoOptions.GATEWAYS + 1; number <= layout.nodes() && !isClosed; number++) {
                launcher.prepare(number);
            }
            startUpTo(layout.nodes());
        } finally {
            launcher.closePrepared();
        }
    }

    private void startUpTo(int last) {
        while (nodes.size() < last && !isClosed) {
            DemoNode node = append();
            node.start();
            if (node.hasGateway()) {
                LOG.info("{}: {}, health {}", node.name(), layout.gateway(node.number()), layout.health(node.number()));
            }
        }
    }

    synchronized void add(int count) {
        if (nodes.size() + count > DemoOptions.MAX_NODES) {
            throw new Problem(Kind.BAD_REQUEST, "the demo has " + nodes.size() + " nodes, and must not have more than "
                    + DemoOptions.MAX_NODES);
        }
        for (int i = 0; i < count; i++) {
            start(append());
        }
    }

    /** Starts a node on a request to the gateway {@code self}. A node that was drained directly is restarted. */
    synchronized void start(String name, String self) {
        DemoNode node = named(name);
        State state = node.state();
        if (node.isUp()) {
            if (state != State.DRAINED) {
                throw wrongState(node, state, "stopped or drained");
            }
            requireOtherGateway(node, self);
            node.stop(State.DRAINED);
        }
        start(node);
    }

    /** Stops a node on a request to the gateway {@code self}. A drain that is in progress is cancelled. */
    synchronized void stop(String name, String self) {
        DemoNode node = named(name);
        if (!node.isUp()) {
            throw wrongState(node, node.state(), "running or draining");
        }
        requireOtherGateway(node, self);
        node.stop(State.STOPPED);
        LOG.info("{} is stopped", name);
    }

    /** Starts a drain on a request to the gateway {@code self}. The node stops when it is drained. */
    synchronized void drain(String name, String self) {
        DemoNode node = named(name);
        State state = node.state();
        if (state != State.RUNNING) {
            throw wrongState(node, state, "running");
        }
        requireOtherGateway(node, self);
        if (othersRunning(node).size() < MIN_RUNNING) {
            throw Problem.ofStatus(CONFLICT, "at least " + MIN_RUNNING + " other nodes must be running to take over the"
                    + " copies of " + name + "; start or add a node first");
        }
        node.drain();
        LOG.info("{} is draining", name);
        Thread.ofVirtual().name("demo-drain").start(() -> {
            while (!isClosed && stopIfDrained(node)) {
                LockSupport.parkNanos(DRAIN_POLL.toNanos());
            }
        });
    }

    /** Returns whether the node is still draining. */
    private synchronized boolean stopIfDrained(DemoNode node) {
        State state = node.state();
        if (state == State.DRAINED && node.isUp()) {
            node.stop(State.DRAINED);
            LOG.info("{} is drained and stopped", node.name());
        }
        return node.isUp() && state != State.RUNNING;
    }

    private DemoNode append() {
        nodes.add(new DemoNode(nodes.size() + 1, launcher));
        return nodes.getLast();
    }

    private void start(DemoNode node) {
        if (isClosed) {
            throw Problem.ofStatus(CONFLICT, "the demo is shutting down");
        }
        try {
            node.start();
        } catch (RuntimeException e) {
            LOG.debug("{} does not start", node.name(), e);
            throw Problem.ofStatus(CONFLICT,
                    node.name() + " does not start: " + NestedExceptionUtils.getMostSpecificCause(e).getMessage());
        }
        LOG.info("{} is started", node.name());
    }

    private void requireOtherGateway(DemoNode node, String self) {
        if (!node.hasGateway()) {
            return;
        }
        DemoNode other = othersRunning(node).stream().filter(DemoNode::hasGateway).findFirst()
                .orElseThrow(() -> Problem.ofStatus(CONFLICT, node.name() + " has the last gateway: another of the"
                        + " first " + DemoOptions.GATEWAYS + " nodes must be running"));
        if (node.name().equals(self)) {
            throw Problem.ofStatus(CONFLICT, self + " serves this request, so the request must be sent to another"
                    + " gateway, such as " + layout.gateway(other.number()));
        }
    }

    private List<DemoNode> othersRunning(DemoNode node) {
        return nodes.stream().filter(each -> !each.equals(node) && each.state() == State.RUNNING).toList();
    }

    private DemoNode named(String name) {
        return nodes.stream().filter(node -> node.name().equals(name)).findFirst()
                .orElseThrow(() -> new Problem(Kind.NODE_NOT_FOUND, "the name must be that of a node in /demo"));
    }

    private static Problem wrongState(DemoNode node, State state, String required) {
        return Problem.ofStatus(CONFLICT,
                node.name() + " is " + state.name().toLowerCase(Locale.ROOT) + ", but must be " + required);
    }

    /** Stops all nodes at once, so that no node sees the others fail and replaces them. */
    @Override
    public void close() {
        isClosed = true;
        synchronized (this) {
            try (ExecutorService threads = Executors.newCachedThreadPool()) {
                nodes.forEach(node -> threads.execute(() -> node.stop(State.STOPPED)));
            }
        }
    }
}
