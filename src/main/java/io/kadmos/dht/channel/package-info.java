/**
 * Encrypted datagrams between nodes, and messages larger than one datagram (protocol.md §11). Start with
 * {@code Channel}. {@code DatagramCipher} encrypts and authenticates, {@code OutboundMessages} and
 * {@code InboundMessages} split and reassemble large messages, and {@code AddressProofs} validates source addresses.
 *
 * <p>
 * A message may be lost or duplicated; the {@code rpc} package retransmits requests. An unauthenticated datagram gets
 * no response other than a wrong-key notice, and all per-peer state is bounded. Event loop only; the clock and the
 * randomness are injected.
 */
@NullMarked
package io.kadmos.dht.channel;

import org.jspecify.annotations.NullMarked;
