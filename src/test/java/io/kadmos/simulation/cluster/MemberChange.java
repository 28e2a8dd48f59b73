package io.kadmos.simulation.cluster;

import io.kadmos.dht.event.NodeEvent;

/** A node's report that a reconfiguration ended, with the time of the report. */
public record MemberChange(long atNanos, NodeEvent.Reconfigured end) {}
