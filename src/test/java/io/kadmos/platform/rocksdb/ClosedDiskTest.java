package io.kadmos.platform.rocksdb;

import static io.kadmos.platform.rocksdb.DiskProbe.bytes;
import static io.kadmos.platform.rocksdb.DiskProbe.put;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.platform.net.VertxEventLoop;

/** The loop's timers still run while a node closes its database. */
final class ClosedDiskTest {

    @Test
    void ignoresARead(@TempDir Path directory) {
        try (VertxEventLoop loop = VertxEventLoop.start(_ -> {})) {
            RocksDisk disk = RocksDisk.open(directory, new RocksDisk.Settings(true, 1, 1 << 20, 16 << 20, true), loop,
                    _ -> {});
            new DiskProbe(disk, loop).write(put("a", "1"));
            disk.close();

            List<Object> readings = new ArrayList<>();
            new DiskProbe(disk, loop).<Boolean>ask(returned -> {
                disk.get(bytes("a"), readings::add);
                returned.accept(true);
            });

            assertThat(readings).isEmpty();
        }
    }
}
