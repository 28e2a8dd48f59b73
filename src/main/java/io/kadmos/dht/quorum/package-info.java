/**
 * Sends requests to the members of a slot and counts their responses, for reads, proposals, reconfigurations, listings,
 * roll calls and read-backs. {@code MemberCalls} reaches one member, {@code Gather} and {@code Fanout} call several,
 * and {@code Votes} counts. A quorum is a majority of one configuration's members (protocol.md C1). Event loop only.
 */
@NullMarked
package io.kadmos.dht.quorum;

import org.jspecify.annotations.NullMarked;
