package io.kadmos.simulation.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.channel.Forger;
import io.kadmos.dht.channel.Keyring;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.RandomMessages;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.script.Scenario;

/**
 * Fuzzes nodes with correctly encrypted datagrams of arbitrary content: requests and responses of real nodes with an
 * extreme number or random bytes in them, and random requests from a process that is not a node. Nothing may throw, run
 * for long, or stop a node from responding. The test does not check what the nodes agree on, because nodes trust each
 * other.
 *
 * <pre>
 * ./mvnw -Pfast test -Dtest=EncryptedFuzzTest -Dfuzz.datagrams=1000000
 * </pre>
 */
@Tag("long")
class EncryptedFuzzTest {

    private static final int DATAGRAMS = Integer.getInteger("fuzz.datagrams", 20_000);
    private static final long FIRST_SEED = Long.getLong("fuzz.seed", 1);
    /** After this many datagrams, a cluster has received so much garbage that little happens in it. */
    private static final int DATAGRAMS_A_CLUSTER = 10_000;
    private static final int MACHINES = 4;
    private static final int KEYS = 50;
    private static final int LARGE = 5_000;
    private static final Duration STEP = Duration.ofMillis(5);
    private static final int STEPS_TO_A_DRAIN = 200;
    private static final double ALTERED = 0.5;
    private static final int SAID_ONE_IN = 2;
    /** In a frame with a whole message, the message type follows the frame type and the length (protocol.md §11). */
    private static final byte WHOLE_MESSAGE = 1;
    private static final int TYPE_OFFSET = 3;
    /** The rest of a longer message repeats the same fields, or is a value. */
    private static final int MAX_FIELDS_BYTES = 160;
    /** One, two, four and eight bytes. */
    private static final int WIDTHS = 4;
    private static final long[] NUMBERS = {0, 1, 1L << 31, 1L << 32, 1L << 63, -1, Long.MAX_VALUE, Integer.MAX_VALUE};

    private long altered;
    private long made;
    /** The number of altered messages per type; each is altered at the next offset, with the next number. */
    private final Map<Byte, Integer> places = new HashMap<>();

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void noEncryptedDatagramHarmsANode() {
        long seed = FIRST_SEED;
        while (altered + made < DATAGRAMS) {
            assertThat(new Round(seed).bugs()).as("bugs with -Dfuzz.seed=%d", seed).isEmpty();
            seed++;
        }
        System.out.println(altered + " altered datagrams of nodes and " + made + " random ones in "
                + (seed - FIRST_SEED) + " clusters: no bug, and every node answers");
    }

    /** A separate cluster, with clients and one machine that leaves. */
    private final class Round {

        private final SplittableRandom random;
        private final Scenario scenario;
        private final Insider insider;
        private final Forger forger = new Forger(Cluster.NAME, Keyring.insecure(Cluster.NAME));
        private final RandomMessages messages;

        Round(long seed) {
            random = new SplittableRandom(seed);
            messages = new RandomMessages(random);
            scenario = new Scenario(seed, MACHINES);
            insider = new Insider(scenario.world(), scenario.cluster());
        }

        List<String> bugs() {
            long end = altered + made + DATAGRAMS_A_CLUSTER;
            // Shows the cluster's ID before any datagram is altered. Otherwise a node might ignore the insider.
            assertThat(scenario.cluster().machines()).allMatch(insider::isAnsweredBy);
            scenario.network().onSend(this::alter);
            for (int step = 1; altered + made < end; step++) {
                ask();
                sendAlteredRequests();
                if (step == STEPS_TO_A_DRAIN) {
                    scenario.machine(0).drain(() -> {});
                }
                scenario.pass(STEP);
            }
            scenario.network().onSend((to, datagram) -> {});
            scenario.pass(Duration.ofSeconds(30));
            for (Machine machine : scenario.cluster().machines()) {
                assertThat(insider.isAnsweredBy(machine)).as("%s answers", machine).isTrue();
            }
            return scenario.world().findings().bugs();
        }

        /** A client writes or reads a key, ignoring the outcome. */
        private void ask() {
            Key key = Key.of("key-" + random.nextInt(KEYS));
            Call call = Call.within(Scenario.TIMEOUT);
            scenario.machine(random.nextInt(MACHINES)).node().ifPresent(node -> {
                if (random.nextBoolean()) {
                    var _ = node.get(key, Consistency.LINEARIZABLE, call);
                } else {
                    var _ = node.write(key, scenario.mutation(new Effect.Put(Scenario.body("x".repeat(random.nextInt(
                            LARGE))), null)), call);
                }
            });
        }

        /** Sends a random selection of altered requests from the process that is not a node. */
        private void sendAlteredRequests() {
            for (byte[] message : messages.encodedRequests()) {
                if (random.nextInt(SAID_ONE_IN) == 0) {
                    change(ByteBuffer.wrap(message));
                    insider.send(scenario.machine(random.nextInt(MACHINES)), message);
                    made++;
                }
            }
        }

        private void alter(Endpoint to, byte[] datagram) {
            if (random.nextDouble() < ALTERED) {
                scenario.cluster().machines().stream().filter(each -> each.endpoint().equals(to)).findFirst()
                        .map(machine -> forger.alter(datagram, Cluster.idOf(machine.identity()), this::changeNext))
                        .filter(Boolean::booleanValue).ifPresent(_ -> altered++);
            }
        }

        /** Writes an extreme number at the next offset for this message type, or random data at a random offset. */
        private void changeNext(ByteBuffer frames) {
            if (frames.get(0) != WHOLE_MESSAGE || random.nextInt(4) == 0) {
                change(frames);
                return;
            }
            int count = places.merge(frames.get(TYPE_OFFSET), 1, Integer::sum);
            int width = 1 << (count / NUMBERS.length % WIDTHS);
            int offset = TYPE_OFFSET + 1 + count / NUMBERS.length / WIDTHS % MAX_FIELDS_BYTES;
            put(frames, offset % Math.max(1, frames.remaining() - width + 1), width, NUMBERS[count % NUMBERS.length]);
        }

        private void change(ByteBuffer bytes) {
            int width = 1 << random.nextInt(WIDTHS);
            long number = random.nextInt(4) == 0 ? random.nextLong() : NUMBERS[random.nextInt(NUMBERS.length)];
            put(bytes, random.nextInt(Math.max(1, bytes.remaining() - width + 1)), width, number);
        }

        private static void put(ByteBuffer bytes, int offset, int width, long number) {
            for (int i = 0; i < width && offset + i < bytes.limit(); i++) {
                bytes.put(offset + i, (byte) (number >>> (Byte.SIZE * (width - 1 - i))));
            }
        }
    }
}
