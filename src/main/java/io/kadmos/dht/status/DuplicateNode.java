package io.kadmos.dht.status;

/**
 * A process that has the name of a running member, and is rejected only while that member responds (protocol.md W12).
 *
 * @param address the peer address of that process
 */
public record DuplicateNode(String name, String address) {}
