package io.kadmos.suite.clients;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The kinds of policies, each on a prefix of its own. */
enum PolicyKind {
    NONE(""), CACHE("cache-size: 1GB"), QUOTA("quota: 1GB"), DEFAULT_TTL("default-ttl: 2h"), WRITE_ONCE(
            "write-once: true"), HISTORY("history: {prefix: archive/, keep: 1d}");

    private final String options;

    PolicyKind(String options) {
        this.options = options;
    }

    static String policiesFile() {
        return Stream.of(values()).filter(kind -> kind != NONE)
                .map(kind -> "  - {prefix: " + kind.prefix() + ", " + kind.options + "}\n")
                .collect(Collectors.joining("", "policies:\n", ""));
    }

    String prefix() {
        return name() + "/";
    }

    boolean allowsChanges() {
        return this != WRITE_ONCE;
    }

    /** Whether a value that is not a lock may have a TTL. */
    boolean allowsTtl() {
        return this != WRITE_ONCE && this != HISTORY;
    }
}
