package io.kadmos.service.policy;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.record.WriteHistory;

/**
 * A write of a key, as a link in the chain of that key's writes (protocol.md P5).
 *
 * @param previous the first half of the version that the write replaced or deleted, or {@link #CREATED}; null if that
 *     is unknown. A whole version would leave too little space in a content type
 */
public record KeyWrite(Version version, @Nullable String previous, boolean isDeletion) {

    /** The link of a write that found no value. */
    static final String CREATED = "none";

    static String linkTo(Version version) {
        return HexFormat.of().toHexDigits(version.hlc());
    }

    /** What the write of the current value replaced; null if the history does not show that. */
    static @Nullable String linkBefore(Version current, WriteHistory history) {
        return allIn(history, true).stream().filter(write -> write.version.equals(current)).findFirst()
                .map(KeyWrite::previous).orElse(null);
    }

    /**
     * The writes of a history, newest first. An entry says only whether its write found a value, so the entry after it
     * shows whether it left one. A write that neither found nor left a value is omitted.
     */
    static List<KeyWrite> allIn(WriteHistory history, boolean hasValue) {
        List<AppliedOp> entries = history.newest();
        List<KeyWrite> writes = new ArrayList<>();
        for (int i = 0; i < entries.size(); i++) {
            AppliedOp entry = entries.get(i);
            boolean leftValue = i == 0 ? hasValue : !entries.get(i - 1).created();
            String replaced = i + 1 < entries.size() ? linkTo(entries.get(i + 1).version()) : null;
            if (entry.writes() > 1) { // the versions of the others were never stored
                writes.add(new KeyWrite(entry.version(), null, !leftValue));
            } else if (leftValue || !entry.created()) {
                writes.add(new KeyWrite(entry.version(), entry.created() ? CREATED : replaced, !leftValue));
            }
        }
        return writes;
    }
}
