package io.kadmos.cli.migration;

import java.util.stream.Stream;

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

    /** The source of an object outside a range. @throws ImportFile.Defect if its fields do not show it */
    static ImportSource of(Json object, boolean isInArray) {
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
        throw new ImportFile.Defect("the field \"" + (isInArray ? "key" : "put") + "\" is missing; " + FORMATS);
    }

    boolean isEtcd() {
        return this == ETCD_RANGE || this == ETCD_KEY;
    }
}
