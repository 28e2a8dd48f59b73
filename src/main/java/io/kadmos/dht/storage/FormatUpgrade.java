package io.kadmos.dht.storage;

import io.kadmos.dht.runtime.Disk;

/**
 * Brings the disk of any earlier version to the current format, the only one that the other classes know (protocol.md
 * U3). Each format is a subset of the next, so no row is rewritten: the step only raises the format in the identity
 * file.
 *
 * <p>
 * The step cannot be undone, so it waits until the first row or access document is stored. A node that was upgraded
 * past the previous version stores neither beside its old peers, and can return to their version. Event loop only.
 */
public final class FormatUpgrade {

    private final Disk disk;
    private boolean isSubmitted;

    FormatUpgrade(Disk disk) {
        this.disk = disk;
    }

    /** Takes the step at once if no earlier version could want the disk back. */
    void start(boolean isBlank) {
        if (isBlank || !disk.hasEarlierFormat()) {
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

    private void submit() {
        isSubmitted = true;
        disk.raiseFormat();
    }
}
