/**
 * The first start of a cluster: the initial members agree once on the bootstrap record, and later nodes fetch it
 * (protocol.md §9). Event loop only.
 */
@NullMarked
package io.kadmos.dht.membership.bootstrap;

import org.jspecify.annotations.NullMarked;
