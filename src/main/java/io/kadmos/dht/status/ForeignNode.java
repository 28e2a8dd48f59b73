package io.kadmos.dht.status;

import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;

/** A node of another cluster that has this cluster's name and secret (protocol.md W18). */
public record ForeignNode(String name, Endpoint endpoint, Id clusterId) {}
