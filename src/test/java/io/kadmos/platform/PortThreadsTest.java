package io.kadmos.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.runtime.Disk;
import io.kadmos.dht.runtime.Disk.Edit;
import io.kadmos.platform.net.UdpTransport;
import io.kadmos.platform.net.VertxEventLoop;
import io.kadmos.platform.rocksdb.RocksDisk;
import io.kadmos.testing.FreePorts;

/** Tests that the ports reject callers on other threads than the event loop. */
final class PortThreadsTest {

    private static final byte[] KEY = {1};
    private static final List<Edit> BATCH = List.of(new Edit(KEY, new byte[]{2}));

    private final VertxEventLoop loop = VertxEventLoop.start(_ -> {});

    @AfterEach
    void stopLoop() {
        loop.close();
    }

    @Test
    void aTimerIsRejected() {
        assertRejected(() -> loop.schedule(Duration.ZERO, () -> {}));
    }

    @Test
    void aDatagramIsRejected() {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        int port = FreePorts.draw();
        try (UdpTransport transport = UdpTransport.bind(loop, loopback, port)) {
            assertRejected(() -> transport.send(Endpoint.of(loopback.getAddress(), port), new byte[1]));
        }
    }

    @Test
    void theMemoryDiskStoresNothing() {
        assertStoresNothing(new MemoryDisk(loop, 1 << 20));
    }

    @Test
    void rocksDbStoresNothing(@TempDir Path directory) {
        RocksDisk.Settings settings = new RocksDisk.Settings(false, 1, 1 << 20, 1 << 20, true);
        try (RocksDisk disk = RocksDisk.open(directory, settings, loop, failure -> {
            throw failure;
        })) {
            assertStoresNothing(disk);
        }
    }

    private void assertStoresNothing(Disk disk) {
        assertThatIllegalStateException().isThrownBy(() -> disk.write(BATCH, () -> {}))
                .withMessageContaining("event loop");
        assertRejected(() -> disk.get(KEY, _ -> {}));

        CompletableFuture<Disk.Reading> reading = new CompletableFuture<>();
        loop.execute(() -> disk.get(KEY, reading::complete));
        assertThat(reading).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(new Disk.Reading.Absent());
    }

    private static void assertRejected(ThrowingCallable call) {
        assertThatExceptionOfType(AssertionError.class).isThrownBy(call).withMessageContaining("event loop");
    }
}
