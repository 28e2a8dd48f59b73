package io.kadmos.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.withSettings;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.mockito.invocation.InvocationOnMock;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.support.GenericApplicationContext;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.http.RunningGateway;
import io.kadmos.problem.Problem;
import io.kadmos.testing.FreePorts;
import io.kadmos.testing.ShiftedClock;

/** Three nodes in this process, whose gateways can be slow or crash. The clock of the last node may be ahead. */
final class HistoryCluster implements AutoCloseable {

    static final int NODES = 3;

    private final List<RunningGateway> nodes = new ArrayList<>();
    private final AtomicInteger writesUntilCrash = new AtomicInteger(Integer.MAX_VALUE);
    private volatile Duration delay = Duration.ZERO;
    private volatile boolean hasTrustedTime = true;

    HistoryCluster(Duration offset) {
        List<Integer> ports = IntStream.range(0, NODES).mapToObj(_ -> FreePorts.draw()).toList();
        String seeds = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        for (int i = 0; i < NODES; i++) {
            nodes.add(RunningGateway.beginWith(
                    ShiftedClock.aheadBy(i == NODES - 1 ? offset : Duration.ZERO).andThen(this::instrument),
                    "--kadmos.node.name=n" + i, "--kadmos.peer.port=" + ports.get(i), "--kadmos.peer.seeds=" + seeds,
                    "--kadmos.cluster.initial-members=n0,n1,n2", "--kadmos.limits.max-value-bytes=32MB",
                    "--kadmos.cluster.secret=correct horse battery staple"));
        }
        nodes.forEach(node -> await().atMost(Duration.ofMinutes(2))
                .until(() -> node.management("/actuator/health/readiness").statusCode() == 200));
    }

    private void instrument(GenericApplicationContext context) {
        context.getBeanFactory().addBeanPostProcessor(new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                return bean instanceof Node real
                        ? mock(Node.class, withSettings().stubOnly().defaultAnswer(call -> pass(real, call)))
                        : bean;
            }
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the caller of the mock gets the future
    private Object pass(Node real, InvocationOnMock call) throws ReflectiveOperationException, InterruptedException {
        String method = call.getMethod().getName();
        if (!hasTrustedTime && method.equals("write") && call.<Mutation>getArgument(1).timeToLive().isPresent()) {
            return CompletableFuture.completedFuture(new NotApplied(NotApplied.Reason.CLOCK_SKEW));
        }
        if (method.equals("transact") || (method.equals("write") && !call.<Key>getArgument(0).isInternal())) {
            Thread.sleep(delay);
            if (writesUntilCrash.getAndDecrement() <= 0) {
                return CompletableFuture.failedFuture(new Problem(Problem.Kind.INTERNAL, "the gateway has crashed"));
            }
        }
        return call.getMethod().invoke(real, call.getArguments());
    }

    /** Runs requests for which each write to the store is late, and all fail after a number of them. */
    <T> T disturbed(Duration each, int writes, Supplier<T> requests) {
        delay = each;
        writesUntilCrash.set(writes);
        try {
            return requests.get();
        } finally {
            delay = Duration.ZERO;
            writesUntilCrash.set(Integer.MAX_VALUE);
        }
    }

    /** From now on, all gateways refuse a TTL, as they do without a trusted time. */
    void loseTrustedTime() {
        hasTrustedTime = false;
    }

    RunningGateway node(int index) {
        return nodes.get(index);
    }

    /** Replaces all policies with the history of one prefix, or with none if the limits are empty. */
    void keepHistory(String prefix, String limits) {
        String history = limits.isEmpty() ? "" : ", history: {prefix: old/" + prefix + ", " + limits + "}";
        assertThat(node(0).put("/cluster/policies?prune", "policies: [{prefix: " + prefix + history + "}]")
                .statusCode()).isEqualTo(200);
    }

    Invocation run(int node, Object... arguments) {
        return Invocation.of(Map.of("KADMOS_URL", "http://127.0.0.1:" + node(node).port("local.server.port")),
                Stream.of(arguments).map(Object::toString).toArray(String[]::new));
    }

    @Override
    public void close() {
        nodes.forEach(RunningGateway::close);
    }
}
