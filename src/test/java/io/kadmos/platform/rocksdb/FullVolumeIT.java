package io.kadmos.platform.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;

import io.kadmos.dht.runtime.Disk.Edit;
import io.kadmos.dht.storage.StorageException;
import io.kadmos.platform.net.VertxEventLoop;

/** Tests a real database on a volume that fills up. */
@Tag("long")
final class FullVolumeIT {

    private static final int VALUE_BYTES = 1 << 20;
    private static final long CACHE_BYTES = 16 << 20;
    private static final int TIMEOUT_SECONDS = 60;

    @TempDir
    private Path volume;
    private VertxEventLoop loop;
    private final List<StorageException> failures = new ArrayList<>();
    private final Random random = new Random(1);

    @BeforeEach
    void startLoop() {
        loop = VertxEventLoop.start(bug -> {});
    }

    @AfterEach
    void stopLoop() {
        loop.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {64, 96, 512})
    void reportsFullEarlyAndRecoversAfterDeletions(int mebibytes) throws Exception {
        try (TestVolume mounted = TestVolume.inMemory(volume, mebibytes)) {
            RocksDisk disk = open();
            DiskProbe probe = new DiskProbe(disk, loop);
            int first = fill(probe, mebibytes);

            assertThat(first).as("values of 1 MiB on a volume of %d MiB", mebibytes).isGreaterThan(mebibytes / 10);
            assertThat(mounted.freeBytes()).isPositive();
            for (int i = 0; i < first; i++) {
                probe.write(DiskProbe.put("v" + i, "gone"));
            }
            int again = 0;
            for (int tries = 0; again < first / 2; tries++) {
                assertThat(tries).as("%d of %d values have found place again", again, first)
                        .isLessThan(10 * TIMEOUT_SECONDS);
                Thread.sleep(100);
                again += fill(probe, first / 2 - again);
            }
            disk.close();
            assertThat(failures).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void waitsWhileANeighbourHasTakenAllSpaceAndLosesNothing(boolean usesValueFiles) throws Exception {
        try (TestVolume mounted = TestVolume.inMemory(volume, 64)) {
            RocksDisk disk = open();
            if (usesValueFiles) {
                loop.execute(() -> disk.raiseFormat());
            }
            DiskProbe probe = new DiskProbe(disk, loop);
            probe.write(value("before"));
            assertThat(Files.exists(volume.resolve("db/values"))).isEqualTo(usesValueFiles);
            Path neighbour = mounted.fill();
            int late = 12;
            CountDownLatch durable = new CountDownLatch(late);
            for (int i = 0; i < late; i++) {
                Edit edit = value("body-" + i);
                loop.execute(() -> disk.write(List.of(edit), durable::countDown));
            }

            assertThat(durable.await(3, TimeUnit.SECONDS)).isFalse();
            assertThat(isFull(probe)).isTrue();
            assertThat(probe.get("before")).hasSize(VALUE_BYTES);
            Files.delete(neighbour);
            assertThat(durable.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
            disk.close();

            RocksDisk again = open();
            for (int i = 0; i < late; i++) {
                assertThat(new DiskProbe(again, loop).get("body-" + i)).hasSize(VALUE_BYTES);
            }
            again.close();
            assertThat(failures).isEmpty();
        }
    }

    @Test
    void waitsWhileANeighbourHasTakenAllInodesAndLosesNothing() throws Exception {
        try (TestVolume mounted = TestVolume.withInodes(volume, 256, 100); RocksDisk disk = open()) {
            DiskProbe probe = new DiskProbe(disk, loop);
            probe.write(value("before"));
            List<Path> taken = mounted.takeInodes();
            Awaitility.await().atMost(Duration.ofSeconds(TIMEOUT_SECONDS)).until(() -> isFull(probe));
            int late = 20; // more than the memtables hold, so the database needs new files
            CountDownLatch durable = new CountDownLatch(late);
            for (int i = 0; i < late; i++) {
                Edit edit = value("late-" + i);
                loop.execute(() -> disk.write(List.of(edit), durable::countDown));
            }

            assertThat(durable.await(3, TimeUnit.SECONDS)).isFalse();
            assertThat(probe.get("before")).hasSize(VALUE_BYTES);
            for (Path file : taken) {
                Files.delete(file);
            }
            assertThat(durable.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(failures).isEmpty();
        }
    }

    /** A writer that waited for such a database would wait for ever. */
    @Test
    void aLogThatCannotBeCreatedIsNoTemporaryFailure() throws Exception {
        try (TestVolume mounted = TestVolume.withInodes(volume, 256, 100);
                RocksStore store = RocksStore.open(volume.resolve("db"), true, CACHE_BYTES)) {
            List<Path> taken = mounted.takeInodes();
            RocksDBException first = catchThrowableOfType(RocksDBException.class, () -> {
                for (int i = 0; i < 20; i++) {
                    store.commit(List.of(List.of(value("v" + i))));
                }
            });
            for (Path file : taken) {
                Files.delete(file);
            }
            RocksDBException later = catchThrowableOfType(RocksDBException.class,
                    () -> store.commit(List.of(List.of(value("later")))));

            assertThat(List.of(first, later)).noneMatch(RocksStore::isOutOfSpace);
        }
    }

    /** btrfs frees an extent only as a whole. Version 0.4.0 wrote the ballast as one extent. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void halfOfTheBallastIsFreedOnBtrfs(boolean isUpgraded) throws Exception {
        Path data = Files.createDirectory(volume.resolve("data"));
        try (TestVolume mounted = TestVolume.btrfs(data, 2_048)) {
            if (isUpgraded) {
                Files.write(data.resolve("kadmos.ballast"), new byte[64 << 20]);
                mounted.sync();
            }
            Ballast ballast = Ballast.open(data, StorageDirectory.MAX_BALLAST_BYTES);
            for (int step = 0; step < 10 && ballast.missingBytes() > 0; step++) {
                ballast.grow();
            }
            mounted.sync();
            long before = mounted.freeBytes();

            ballast.releaseHalf();
            mounted.sync();
            assertThat(mounted.freeBytes() - before).isGreaterThan(30 << 20);
        }
    }

    @Test
    void aSmallWriteTakesLittleOfTheFreeSpace() throws Exception {
        try (TestVolume mounted = TestVolume.inMemory(volume, 300); RocksDisk disk = open()) {
            long before = mounted.freeBytes();
            new DiskProbe(disk, loop).write(DiskProbe.put("small", "1"));
            assertThat(before - mounted.freeBytes()).isLessThan(VALUE_BYTES);
        }
    }

    @Test
    void theUsedBytesIncludeTheLatestWritesWithoutAnotherWrite() throws Exception {
        try (RocksDisk disk = open()) {
            new DiskProbe(disk, loop).write(value("first"));
            Thread.sleep(1_500); // lets the collector's first pass end, which measures too
            for (int i = 0; i < 10; i++) {
                new DiskProbe(disk, loop).write(value("later-" + i));
            }
            Awaitility.await().atMost(Duration.ofSeconds(TIMEOUT_SECONDS))
                    .until(() -> disk.usage().usedBytes() >= 10 * VALUE_BYTES);
        }
    }

    /** Writes values until the disk reports that it is full, as replicas do. Returns the number of values written. */
    private int fill(DiskProbe probe, int most) {
        int written = 0;
        while (!isFull(probe) && written < most) {
            probe.write(value("v" + written));
            written++;
        }
        return written;
    }

    /** A batch entry with an incompressible value. */
    private Edit value(String key) {
        byte[] bytes = new byte[VALUE_BYTES];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) random.nextInt(Byte.MAX_VALUE);
        }
        return new Edit(key.getBytes(StandardCharsets.UTF_8), bytes);
    }

    private static boolean isFull(DiskProbe probe) {
        return probe.<Boolean>ask(reply -> reply.accept(probe.disk().isFull()));
    }

    private RocksDisk open() {
        return RocksDisk.open(volume.resolve("db"), new RocksDisk.Settings(true, 0.85, VALUE_BYTES, CACHE_BYTES, true),
                loop,
                failures::add);
    }
}
