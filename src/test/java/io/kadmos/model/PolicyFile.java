package io.kadmos.model;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** The model of a policies file. At most one prefix has a history, which is kept under {@link #ARCHIVE}. */
record PolicyFile(List<Policy> all) {

    static final PolicyFile NONE = new PolicyFile(List.of());
    static final String ARCHIVE = "h/";
    static final Duration KEEP = Duration.ofDays(90);
    static final Duration DEFAULT_TTL = Duration.ofHours(1);

    enum Mode {
        PLAIN, CACHE, WRITE_ONCE, HISTORY, ARCHIVE
    }

    /** The size is that of a cache or a history, or else a quota; 0 for none. */
    record Policy(String prefix, Mode type, int size, boolean hasDefaultTtl) {

        /** The TTL of a new value whose writer asks for none; null if it has none. */
        Duration defaultTtl() {
            if (hasDefaultTtl) {
                return DEFAULT_TTL;
            }
            return type == Mode.CACHE ? Duration.ofDays(365) : null;
        }

        boolean hasQuota() {
            return size > 0 && (type == Mode.PLAIN || type == Mode.WRITE_ONCE);
        }

        String yaml() {
            return "{prefix: " + prefix + switch (type) {
                case CACHE -> ", cache-size: " + size;
                case WRITE_ONCE -> ", write-once: true";
                case HISTORY -> ", history: {prefix: " + ARCHIVE + ", keep: 90d"
                        + (size > 0 ? ", max-size: " + size : "") + "}";
                case PLAIN, ARCHIVE -> "";
            } + (hasQuota() ? ", quota: " + size : "") + (hasDefaultTtl ? ", default-ttl: 1h" : "") + "}";
        }
    }

    Policy of(String key) {
        for (Policy each : all) {
            if (key.startsWith(each.prefix)) {
                return each;
            }
            if (each.type == Mode.HISTORY && key.startsWith(ARCHIVE)) {
                return new Policy(ARCHIVE, Mode.ARCHIVE, each.size, false);
            }
        }
        return new Policy("", Mode.PLAIN, 0, false);
    }

    @Override
    public String toString() {
        return all.stream().map(Policy::yaml).collect(Collectors.joining(", ", "policies: [", "]"));
    }
}
