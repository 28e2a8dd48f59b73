package io.kadmos.testing;

import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.function.Function;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.support.GenericApplicationContext;

import io.kadmos.dht.node.NodePorts;
import io.kadmos.dht.runtime.EventLoop;

/** An event loop whose wall clock differs from that of the machine. */
public record ShiftedClock(EventLoop loop, Duration shift) implements EventLoop {

    /** Changes the context of a node, so that its wall clock runs from this time. */
    public static Consumer<GenericApplicationContext> startingAt(Instant start) {
        return shifted(loop -> Duration.between(loop.wallTime(), start));
    }

    /** Changes the context of a node, so that its wall clock is ahead by this much. */
    public static Consumer<GenericApplicationContext> aheadBy(Duration shift) {
        return shifted(_ -> shift);
    }

    private static Consumer<GenericApplicationContext> shifted(Function<EventLoop, Duration> shift) {
        return context -> context.getBeanFactory().addBeanPostProcessor(new BeanPostProcessor() {

            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                return bean instanceof NodePorts(var loop, var transport, var disk, var seeds, var random)
                        ? new NodePorts(new ShiftedClock(loop, shift.apply(loop)), transport,
                                disk, seeds, random)
                        : bean;
            }
        });
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(task);
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
        return loop.schedule(delay, task);
    }

    @Override
    public boolean isCurrentThread() {
        return loop.isCurrentThread();
    }

    @Override
    public Instant wallTime() {
        return loop.wallTime().plus(shift);
    }

    @Override
    public Duration uptime() {
        return loop.uptime();
    }
}
