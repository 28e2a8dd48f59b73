package io.kadmos.dht.register;

/** What a range listing returns for each key (protocol.md R21). */
public enum ListingDetail {
    /** The version, content type, size and expiry. */
    METADATA,
    /** Also the bodies of most small values. The caller reads the other values itself. */
    SMALL_VALUES
}
