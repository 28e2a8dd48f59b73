package io.kadmos.dht.storage;

import java.nio.ByteBuffer;
import java.util.List;

import io.kadmos.dht.runtime.Disk;

/**
 * Brings the disk of any earlier version to the current format, the only one that the other classes know (protocol.md
 * U3). Each format is a subset of the next, so no row is rewritten: the step raises the format in the identity file,
 * and then sets four bits in the node's metadata.
 *
 * <p>
 * The step cannot be undone, so it waits until the first row or access document is stored. A node that was upgraded
 * past the previous version stores neither beside its old peers, and can return to their version. Event loop only.
 */
public final class FormatUpgrade {

    static final byte[] ENTRY = Layout.metadataKey("permanent-features");
    /**
     * Separate bodies, value files, the locks of transactions, and the access document. After a rollback, the previous
     * version maintains each of them only if its bit is set.
     */
    private static final int CURRENT_BITS = 0x4d;

    private final Disk disk;
    private int durableBits;
    private boolean isSubmitted;

    FormatUpgrade(Disk disk) {
        this.disk = disk;
    }

    /** Reads the value of {@link #ENTRY}. */
    void read(ByteBuffer value) {
        durableBits = MetadataFormat.readBits(value);
    }

    /** Takes the step at once if no earlier version could want the disk back. */
    void start(boolean isBlank) {
        if (isBlank || (durableBits & CURRENT_BITS) == CURRENT_BITS) {
            submit();
        }
    }

    /** Submits the step ahead of the caller's next batch, unless this process has submitted it. */
    public void beforeStoring() {
        if (!isSubmitted) {
            submit();
        }
    }

    /** Whether the disk still has an earlier format. */
    public boolean isPending() {
        return !isSubmitted;
    }

    /** The bits that are durable in the metadata. */
    public int durableBits() {
        return durableBits;
    }

    private void submit() {
        isSubmitted = true;
        disk.raiseFormat();
        int bits = durableBits | CURRENT_BITS;
        if (bits != durableBits) {
            disk.write(List.of(new Disk.Edit(ENTRY, Checksum.append(MetadataFormat.bits(bits)))),
                    () -> durableBits = bits);
        }
    }
}
