package io.kadmos.cli.migration;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

import io.kadmos.format.Json;

/** Where a key in a file for {@code kadmos import} comes from. Its fields show that, even after a filter such as jq. */
enum ImportSource {
    /** An element of the field {@code kvs}. */
    ETCD_RANGE,
    /** Such an element outside its range. */
    ETCD_KEY,
    /** An element of {@code consul kv export}. */
    CONSUL_EXPORT,
    /** An element of Consul's {@code ?recurse}. */
    CONSUL_API,
    /** A line of a batch request. */
    BATCH_LINE;

    static final String FORMATS = "the file must be the output of \"etcdctl get -w json\" or \"consul kv export\", or"
            + " batch lines that put; --prefix selects keys. For a backup, use kadmos restore";

    /** The source of an object outside a range, in the format that {@code --format} names, if it names one. */
    static ImportSource of(Json object, boolean isInArray, @Nullable String format) {
        return switch (format) {
            case null -> detect(object, isInArray);
            case "etcd" -> ETCD_KEY;
            case "consul" -> object.has("Key") ? CONSUL_API : CONSUL_EXPORT;
            default -> BATCH_LINE;
        };
    }

    /**
     * Infers the source from the fields.
     *
     * @throws ImportFile.Defect if they do not show it
     */
    private static ImportSource detect(Json object, boolean isInArray) {
        if (object.has("put")) {
            return BATCH_LINE;
        }
        if (object.has("Key")) {
            return CONSUL_API;
        }
        if (object.has("key") && !object.has("flags") && (object.isInteger("version")
                || Stream.of("create_revision", "mod_revision", "lease").anyMatch(object::names))) {
            return ETCD_KEY;
        }
        if (object.has("key") && (isInArray || object.has("flags"))) {
            return CONSUL_EXPORT;
        }
        throw new ImportFile.Defect("the field \"" + (isInArray ? "key" : "put") + "\" is missing; " + FORMATS
                + ". If a filter has removed fields, name the format with --format");
    }

    boolean isEtcd() {
        return this == ETCD_RANGE || this == ETCD_KEY;
    }
}
