package io.kadmos.cli.keys;

import io.kadmos.cli.common.Terminal;
import io.kadmos.dht.text.Counts;

/**
 * Shows what the deletion of a prefix affects. A prefix without a final slash can match several folders, such as
 * {@code tenants/4/} and {@code tenants/42/}, so each of them is named with its number of keys.
 */
final class DeletePreview {

    private static final int MAX_KEYS = 10;
    /** Applies only inside one folder, which the user has named. */
    private static final int MAX_SUBFOLDERS = 100;

    private final String prefix;
    private final Terminal terminal;
    private long looseKeys;
    private long folders;
    private String folder = "";
    private long keysInFolder;

    DeletePreview(String prefix, Terminal terminal) {
        this.prefix = prefix;
        this.terminal = terminal;
    }

    /** Adds the next key. Keys arrive in order, so those of one folder are adjacent. */
    void add(String key) {
        String own = key.substring(0, key.indexOf('/', prefix.length()) + 1);
        if (!own.equals(folder)) {
            endFolder();
            folder = own;
        }
        if (!own.isEmpty()) {
            keysInFolder++;
        } else if (++looseKeys <= MAX_KEYS + 1) {
            terminal.report(looseKeys <= MAX_KEYS ? "  " + key : "  ...");
        }
    }

    /** Prints the folder of the latest key. */
    void endFolder() {
        if (keysInFolder > 0 && prefix.endsWith("/") && ++folders > MAX_SUBFOLDERS) {
            if (folders == MAX_SUBFOLDERS + 1) {
                terminal.report("  ... and further folders in " + prefix);
            }
        } else if (keysInFolder > 0) {
            terminal.report("  " + folder + " (" + Counts.of(keysInFolder, "key") + ")");
        }
        keysInFolder = 0;
    }
}
