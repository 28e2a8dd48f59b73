package io.kadmos.http;

import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.withSettings;

import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.beans.factory.config.BeanPostProcessor;

import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.OutcomeUnknown;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.register.transaction.TransactionOutcome;

/** Makes a node apply a write, but report its outcome as unknown, as if the confirmations had been lost. */
public final class UnconfirmedWrites implements BeanPostProcessor {

    private final AtomicBoolean isNextLost = new AtomicBoolean();

    public RunningGateway start() {
        return RunningGateway.startWith(context -> context.getBeanFactory().addBeanPostProcessor(this));
    }

    public void loseNextConfirmation() {
        isNextLost.set(true);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!(bean instanceof Node real)) {
            return bean;
        }
        Node node = mock(Node.class, withSettings().stubOnly().defaultAnswer(delegatesTo(real)));
        doAnswer(call -> real.write(call.getArgument(0), call.getArgument(1), call.getArgument(2))
                .thenApply(outcome -> outcome instanceof Written written && isNextLost.getAndSet(false)
                        ? new OutcomeUnknown(written.applied().version(), OpId.once(0), OutcomeUnknown.Cause.TIMEOUT)
                        : outcome))
                .when(node).write(any(), any(), any());
        doAnswer(call -> real.transact(call.getArgument(0), call.getArgument(1), call.getArgument(2))
                .thenApply(outcome -> isNextLost.getAndSet(false) ? new TransactionOutcome.Unknown() : outcome))
                .when(node).transact(any(), any(), any());
        return node;
    }
}
