package io.kadmos.dht.message;

import io.kadmos.dht.record.RecordHeader;

/**
 * The promise for one key of a group, with the record that the member holds (protocol.md R37).
 *
 * @param index the position of the key's PREPARE in the request
 */
public record PromisedRecord(int index, RecordHeader header) {}
