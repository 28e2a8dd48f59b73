/**
 * The core: a deterministic implementation of the protocol, which runs on one event loop. Read its packages in this
 * order; docs/internals/architecture.md follows a lookup and a write through them.
 *
 * <ol>
 * <li>{@code kademlia} finds the nodes nearest to an ID, by the XOR distance of {@code id}.
 * <li>{@code membership} joins the cluster, verifies peers and detects failures.
 * <li>{@code slot} records which nodes replicate each part of the key space.
 * <li>{@code register} makes each key linearizable with CASPaxos. {@code register.coordinator} is the gateway's side,
 * and {@code register.replica} the member's side. Both use the values of {@code record}; {@code quorum} counts votes.
 * <li>{@code storage} keeps a replica's rows on the disk.
 * <li>{@code slot.reconfiguration} and {@code slot.transfer} move a slot to other nodes.
 * <li>{@code rpc}, {@code message} and {@code channel} carry requests in encrypted datagrams.
 * <li>{@code node} wires these parts to the ports of {@code runtime}. {@code Node} is the entry point for other
 * threads; {@code call}, {@code event} and {@code status} hold the options of a call and what a node reports.
 * {@code text} helps to word its messages.
 * </ol>
 *
 * <p>
 * The remaining subpackages of {@code register} and {@code slot} build on these, and can be read in any order.
 */
@NullMarked
package io.kadmos.dht;

import org.jspecify.annotations.NullMarked;
