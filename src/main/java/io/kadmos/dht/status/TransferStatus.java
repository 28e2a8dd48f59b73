package io.kadmos.dht.status;

/**
 * The progress of a node's incoming or outgoing state transfers. The counts are reset when rows start to move after an
 * idle period.
 *
 * @param slotsToGo slots that are not complete yet
 * @param slots slots that are complete
 * @param keys rows transferred
 * @param bytes the size of those rows in bytes
 */
public record TransferStatus(int slotsToGo, int slots, long keys, long bytes) {}
