/**
 * What this node knows about itself and about other nodes: identities, addresses and when each peer was last heard. The
 * other membership packages share these types. Event loop only, except for the immutable values.
 */
@NullMarked
package io.kadmos.dht.membership.peer;

import org.jspecify.annotations.NullMarked;
