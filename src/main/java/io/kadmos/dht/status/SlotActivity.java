package io.kadmos.dht.status;

import java.util.Set;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Member;

/**
 * The newest known configuration of a slot, and the members that have completed their state transfer into it. A member
 * that is neither active nor lost may be serving, or may serve again in a moment.
 *
 * @param active the nodes that have just reported that they serve the current epoch
 * @param lost the current and previous members that have been down for minutes or have gone without slots, and the
 *     current members that have been inactive for minutes
 * @param isOutdated whether a node serves a later epoch, whose members could not be fetched in time
 */
public record SlotActivity(ConfigurationTransition transition, Set<Id> active, Set<Member> lost, boolean isOutdated) {}
