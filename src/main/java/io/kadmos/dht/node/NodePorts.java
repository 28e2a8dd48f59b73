package io.kadmos.dht.node;

import java.util.random.RandomGenerator;

import io.kadmos.dht.runtime.Disk;
import io.kadmos.dht.runtime.EventLoop;
import io.kadmos.dht.runtime.Seeds;
import io.kadmos.dht.runtime.Transport;

/**
 * The interfaces through which a node uses its environment: time, network, disk, seeds and randomness.
 *
 * @param random must be cryptographically secure: the node generates keys and IDs from it, which must not repeat
 *     (protocol.md A6)
 */
public record NodePorts(EventLoop loop, Transport transport, Disk disk, Seeds seeds, RandomGenerator random) {}
