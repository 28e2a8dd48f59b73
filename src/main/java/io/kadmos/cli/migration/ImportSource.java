package io.kadmos.cli.migration;

import java.util.List;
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
        if (object.has("Key") && Stream.of("Flags", "CreateIndex", "ModifyIndex").anyMatch(object::has)) {
            return CONSUL_API;
        }
        if (object.has("key") && !object.has("flags")
                && Stream.of("create_revision", "mod_revision").anyMatch(object::has)) {
            return ETCD_KEY;
        }
        if (object.has("key") && object.has("flags")) {
            return CONSUL_EXPORT;
        }
        if (isInArray && (object.has("key") || object.has("Key"))) {
            throw new ImportFile.Defect("the fields " + String.join(", ", object.allNames()) + " are not those of a"
                    + " known format; " + FORMATS + ". If a filter has removed fields, name the format with --format");
        }
        throw new ImportFile.Defect("the field \"" + (isInArray ? "key" : "put") + "\" is missing; " + FORMATS
                + ". If a filter has removed fields, name the format with --format");
    }

    /**
     * Checks that an object has only fields of this source. Any other may change what the value means, like a TTL.
     *
     * @throws ImportFile.Defect if not
     */
    void requireKnownFields(Json object) {
        List<String> known = switch (this) {
            case ETCD_RANGE, ETCD_KEY -> List.of("key", "value", "create_revision", "mod_revision", "version", "lease");
            case CONSUL_EXPORT -> List.of("key", "value", "flags", "namespace", "partition");
            case CONSUL_API -> List.of("Key", "Value", "Flags", "Session", "CreateIndex", "ModifyIndex", "LockIndex",
                    "Namespace", "Partition");
            case BATCH_LINE -> List.copyOf(object.allNames()); // checked with their values
        };
        for (String name : object.allNames()) {
            if (object.has(name) && !known.contains(name)) {
                throw new ImportFile.Defect("a key of " + (isEtcd() ? "etcd" : "Consul") + " must not have the field \""
                        + name + "\", which the import would ignore; remove it, or convert the file to batch lines");
            }
        }
    }

    boolean isEtcd() {
        return this == ETCD_RANGE || this == ETCD_KEY;
    }
}
