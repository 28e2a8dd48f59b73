/**
 * The time that this node trusts. It compares the wall clock with the monotonic clock and with the clocks of other
 * nodes, to detect skew and clock steps (protocol.md G6, W14). Event loop only.
 */
@NullMarked
package io.kadmos.dht.membership.clock;

import org.jspecify.annotations.NullMarked;
