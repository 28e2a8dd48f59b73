/**
 * Values that are stored in chunks (protocol.md L1 to L6). Chunks, the manifest and the upload record are ordinary
 * registers. {@code UploadRun} writes a value, {@code DownloadRun} reads one, and {@code ChunkCollector} deletes the
 * chunks that no manifest names. Event loop only.
 */
@NullMarked
package io.kadmos.dht.register.large;

import org.jspecify.annotations.NullMarked;
