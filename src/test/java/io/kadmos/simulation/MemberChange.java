package io.kadmos.simulation;

import io.kadmos.dht.event.NodeEvent;

/** A node's report that a reconfiguration ended, with the time of the report. */
record MemberChange(long atNanos, NodeEvent.Reconfigured end) {}
