package io.kadmos.config.node;

import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.kadmos.config.limits.HeapShares;
import io.kadmos.config.settings.KadmosSettings;
import io.kadmos.config.settings.KadmosSettings.Storage.Engine;
import io.kadmos.config.settings.Setting;
import io.kadmos.config.settings.SettingException;
import io.kadmos.config.settings.SettingWarnings;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.runtime.Disk;
import io.kadmos.dht.runtime.EventLoop;
import io.kadmos.dht.storage.StorageException;
import io.kadmos.dht.storage.StoredMembers;
import io.kadmos.platform.MemoryDisk;
import io.kadmos.platform.files.OwnSecret;
import io.kadmos.platform.files.WorkingDirectory;
import io.kadmos.platform.rocksdb.DiskListener;
import io.kadmos.platform.rocksdb.RocksDisk;
import io.kadmos.platform.rocksdb.RocksLibrary;
import io.kadmos.platform.rocksdb.StorageDirectory;

/**
 * The node's disk and its name, which may come from the data directory.
 *
 * @param nodeName the configured name, else the name stored in the directory, else the host name
 * @param ownSecret supplies the node's own secret, generating it if none is stored (always with the memory engine)
 * @param bytes supplies the size of the stored data; thread-safe
 * @param spoolBytes supplies how much a spooled response may take without using the reserve; thread-safe
 */
public record NodeStorage(String nodeName, DiskId diskId, Disk disk, Supplier<String> ownSecret, LongSupplier bytes,
        LongSupplier spoolBytes, Runnable closing) implements AutoCloseable {

    /** Far longer than a working disk takes to read the states of all slots. */
    private static final long READ_TIMEOUT_MINUTES = 5;

    /** Opens the configured storage engine. Blocks. */
    public static NodeStorage open(KadmosSettings settings, HeapShares shares, NodeScale scale, EventLoop loop,
            RandomGenerator random, DiskListener listener) {
        return settings.storage().engine() == Engine.MEMORY
                ? inMemory(settings, shares, loop, random)
                : onDisk(settings, shares, scale, loop, random, listener);
    }

    @Override
    public void close() {
        closing.run();
    }

    private static NodeStorage inMemory(KadmosSettings settings, HeapShares shares, EventLoop loop,
            RandomGenerator random) {
        MemoryDisk disk = new MemoryDisk(loop, shares.memoryDiskBytes());
        return new NodeStorage(nodeName(settings, Optional.empty()), new DiskId(random.nextLong(), random.nextLong()),
                disk, () -> OwnSecret.draw(random), disk::bytes, () -> Long.MAX_VALUE, () -> {});
    }

    private static NodeStorage onDisk(KadmosSettings settings, HeapShares shares, NodeScale scale, EventLoop loop,
            RandomGenerator random, DiskListener listener) {
        WorkingDirectory.problemWith(settings.node().dataDir()).ifPresent(problem -> {
            throw new SettingException("kadmos.node.data-dir: " + problem);
        });
        StorageDirectory directory = StorageDirectory.open(settings.node().dataDir(), scale.maxBallastBytes());
        try {
            String nodeName = nodeName(settings, directory.storedNodeName());
            DiskId diskId = directory.claim(settings.cluster().name(), nodeName, random);
            RocksLibrary.load(settings.node().dataDir());
            RocksDisk disk = RocksDisk.open(directory, new RocksDisk.Settings(settings.storage().sync(),
                    settings.storage().highWatermark().fraction(), shares.diskQueueBytes(),
                    shares.blockCacheBytes(), settings.storage().valueFiles() != KadmosSettings.Storage.ValueFiles.OFF),
                    loop, listener);
            directory.confirm();
            Supplier<String> ownSecret = () -> {
                checkOwnSecret(settings.node().dataDir(),
                        hasOtherMembers(disk, loop, Id.ofNode(settings.cluster().name(), nodeName)));
                return OwnSecret.of(settings.node().dataDir(), random);
            };
            return new NodeStorage(nodeName, diskId, disk, ownSecret, disk::bytes, disk::bytesUntilReserve, () -> {
                disk.close();
                directory.close();
            });
        } catch (StorageException | SettingException e) {
            directory.close();
            throw e;
        }
    }

    /**
     * No other node has the secret that a node generates for itself. In version 0.1.0 a node without a secret used the
     * public key of {@code kadmos.peer.insecure}, so other nodes may have joined it. That key is now used only if the
     * setting is true.
     */
    private static void checkOwnSecret(Path dataDirectory, boolean hasOtherMembers) {
        if (!hasOtherMembers) {
            return;
        }
        String problem = "kadmos.cluster.secret is missing, but this node shares its data with other nodes, which"
                + " cannot reach it without one. Set the same kadmos.cluster.secret (or kadmos.cluster.keyring-dir) on"
                + " all nodes, or set kadmos.peer.insecure=true if the other nodes run without encryption";
        if (!OwnSecret.isStored(dataDirectory)) {
            throw new SettingException(problem);
        }
        SettingWarnings.warn(problem);
    }

    private static boolean hasOtherMembers(Disk disk, EventLoop loop, Id self) {
        CompletableFuture<Boolean> found = new CompletableFuture<>();
        loop.execute(() -> StoredMembers.hasOthers(disk, self, found::complete));
        return found.orTimeout(READ_TIMEOUT_MINUTES, TimeUnit.MINUTES).join();
    }

    private static String nodeName(KadmosSettings settings, Optional<String> stored) {
        String configured = settings.node().name();
        if (configured != null) {
            return configured;
        }
        String name = stored.orElseGet(Addresses::hostName);
        Setting.name("kadmos.node.name (the host name)", name);
        return name;
    }
}
