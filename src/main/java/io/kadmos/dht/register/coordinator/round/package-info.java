/**
 * What the writes, reads and listings of a gateway share: their context, deadlines, backoff, permits, and the order in
 * which members are asked. Event loop only.
 */
@NullMarked
package io.kadmos.dht.register.coordinator.round;

import org.jspecify.annotations.NullMarked;
