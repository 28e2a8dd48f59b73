package io.kadmos.dht.register.large;

import java.util.Objects;
import java.util.function.Consumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.register.ChunkOutcome;
import io.kadmos.dht.register.LargeValueSettings;
import io.kadmos.dht.register.coordinator.RegisterClient;

/**
 * One download of a large value (protocol.md L4). It reads only the chunks of one manifest, so it never mixes versions.
 * Until it is closed, it renews the upload record, which keeps the chunks even if the value is replaced meanwhile.
 * Event loop only.
 */
public final class DownloadRun {

    private final RegisterClient registers;
    private final Manifest manifest;
    private final Renewal renewal;
    private final ActiveDownloads downloads;
    private boolean isClosed;

    /** Registers the download, and starts renewing the upload record. */
    public DownloadRun(RegisterClient registers, LargeValueSettings settings, ActiveDownloads downloads,
            Manifest manifest) {
        this.downloads = downloads;
        this.registers = registers;
        this.manifest = manifest;
        this.renewal = new Renewal(new UploadRecords(registers), manifest.upload(), registers.gateway().loop(),
                settings.renewalInterval());
        downloads.began(manifest.upload());
    }

    /** Reads a chunk from any member that has it. */
    public void chunk(int index, Call call, Consumer<ChunkOutcome> done) {
        registers.readAnyCopy(manifest.upload().chunkKey(Objects.checkIndex(index, manifest.chunks())), call,
                outcome -> done.accept(Chunks.outcome(manifest, index, outcome)));
    }

    /** Allows the chunks to be collected. */
    public void close() {
        if (!isClosed) {
            isClosed = true;
            renewal.stop();
            downloads.ended(manifest.upload());
        }
    }
}
