package io.kadmos.http.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.withSettings;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.config.BeanPostProcessor;

import io.kadmos.dht.node.Node;
import io.kadmos.dht.register.FailureCause;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.http.RunningGateway;

/** A waiter whose node briefly has no quorum. */
final class LockWaitFailureIT {

    private static final AtomicReference<String> FAILING_CALL = new AtomicReference<>("");

    /** The write looks for an earlier attempt with the idempotency key, and the read inspects the lock. */
    @ParameterizedTest
    @ValueSource(strings = {"write", "get"})
    void returnsTheCauseAndATicket(String call) {
        try (RunningGateway node = RunningGateway.startWith(
                context -> context.getBeanFactory().addBeanPostProcessor(new FailingOnce()))) {
            assertThat(node.send("LOCK", "/kv/lock?ttl=1h", "a").statusCode()).isEqualTo(200);
            FAILING_CALL.set(call);

            var failed = node.send("LOCK", "/kv/lock?ttl=1h&wait=8s", "b", "Idempotency-Key: b");

            assertThat(failed.statusCode()).isEqualTo(503);
            assertThat(failed.body()).contains("silent nodes: bob");
            String ticket = failed.headers().firstValue("Kadmos-Ticket").orElseThrow();
            assertThat(node.send("LOCK", "/kv/lock?ttl=1h&wait=0", "b", "Kadmos-Ticket: " + ticket).headers()
                    .firstValue("Kadmos-Ticket")).hasValue(ticket);
        }
    }

    private static final class FailingOnce implements BeanPostProcessor {

        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            return bean instanceof Node ? mock(Node.class, withSettings().stubOnly().defaultAnswer(call -> {
                if (!call.getMethod().getName().equals(FAILING_CALL.get())) {
                    return call.getMethod().invoke(bean, call.getArguments());
                }
                FAILING_CALL.set("");
                return CompletableFuture.completedFuture(new NotApplied(new FailureCause.NoMajority(List.of("bob"))));
            })) : bean;
        }
    }
}
