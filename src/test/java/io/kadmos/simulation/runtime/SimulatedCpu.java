package io.kadmos.simulation.runtime;

import java.time.Duration;

import io.kadmos.dht.event.NodeEvent;

/**
 * The processor of one machine. Computing takes no time until a test sets a cost. A process is then charged that cost
 * for each datagram that it sends or receives, for each request of another node that it serves, and for each of its own
 * calls. A task or timer costs a quarter.
 */
public final class SimulatedCpu {

    private static final int TASKS_PER_COST = 4;

    private long costNanos;
    private long chargedNanos;

    /** From now on, a datagram, a served request and a call each take this long. */
    public void cost(Duration each) {
        costNanos = each.toNanos();
    }

    /** The time that the processes of this machine have computed so far. */
    public long chargedNanos() {
        return chargedNanos;
    }

    /** Charges the running task for what an event reports. A datagram can carry many requests or responses. */
    public void charge(NodeEvent event) {
        if (event instanceof NodeEvent.RequestServed || event instanceof NodeEvent.CallEnded) {
            chargedNanos += costNanos;
        }
    }

    boolean hasCost() {
        return costNanos > 0;
    }

    void chargeDatagram() {
        chargedNanos += costNanos;
    }

    void chargeTask() {
        chargedNanos += costNanos / TASKS_PER_COST;
    }
}
