package io.kadmos.simulation.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.runtime.Transport;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.SimulatedClock;
import io.kadmos.simulation.runtime.SimulatedLoop;
import io.kadmos.simulation.script.Scenario;

/** Tests that replaying recorded traffic after the nodes have restarted gains an attacker little (protocol.md W15). */
class ReplayTest {

    private static final int KEYS = 30;
    /** Far larger than a request for the value. */
    private static final int VALUE_BYTES = 30_000;
    /** The attacker replays only requests and acknowledgements, which are the cheapest datagrams. */
    private static final int MAX_REQUEST_BYTES = 400;
    private static final int NO_MACHINE = -1;
    private static final Endpoint ADDRESS = Endpoint.of(new byte[]{10, 9, 9, 8}, 4_000);

    private final Scenario five = new Scenario(1, 5);
    private final List<Recorded> recorded = new ArrayList<>();
    private record Recorded(Endpoint to, Bytes datagram) {}

    private long sentBytes;
    private long answeredBytes;

    @Test
    void aReplayGetsAtMostThreeTimesItsBytesAndHasNoEffect() {
        for (int i = 0; i < KEYS; i++) {
            assertThat(five.put(1, "key-" + i, "x".repeat(VALUE_BYTES))).isInstanceOf(Written.class);
        }
        five.network().onSend((to, datagram) -> {
            recorded.add(new Recorded(to, Bytes.wrap(datagram.clone())));
        });
        for (int i = 0; i < 5 * KEYS; i++) {
            five.get(i % 5, "key-" + i % KEYS);
        }
        five.network().onSend((to, datagram) -> {});
        five.cluster().machines().forEach(Machine::crash);
        five.cluster().bootAll();
        five.untilReady();

        replay();
        assertThat(recorded).hasSizeGreaterThan(KEYS);
        assertThat(answeredBytes).isPositive().isLessThanOrEqualTo(3 * sentBytes);
        assertThat(five.put(0, "key", "after")).isInstanceOf(Written.class);
        assertThat(five.put(1, "large", "x".repeat(500_000))).isInstanceOf(Written.class);
        assertThat(five.world().findings().isEmpty()).isTrue();
    }

    /** Every datagram comes from the same address, and most responses go to that address. */
    private void replay() {
        SimulatedLoop loop = new SimulatedLoop(five.world().scheduler(),
                new SimulatedClock(five.world().scheduler(), 1, Duration.ZERO), thrown -> {
                    throw new AssertionError(thrown);
                });
        Transport socket = five.network().open(ADDRESS, NO_MACHINE, loop);
        socket.onReceive((from, datagram) -> answeredBytes += datagram.length);
        for (Recorded each : recorded) {
            if (each.datagram.length() > MAX_REQUEST_BYTES) {
                continue;
            }
            sentBytes += each.datagram.length();
            socket.send(each.to, each.datagram.array().clone());
            five.pass(Duration.ofMillis(2));
        }
        five.pass(Duration.ofSeconds(5));
    }
}
