package io.kadmos.dht.status;

import java.util.Set;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.ConfigurationTransition;

/**
 * The newest known configuration of a slot, and the members that have completed their state transfer into it.
 *
 * @param active the nodes that reported that they serve the current epoch
 * @param isOutdated whether a node serves a later epoch, whose members could not be fetched in time
 */
public record SlotActivity(ConfigurationTransition transition, Set<Id> active, boolean isOutdated) {}
