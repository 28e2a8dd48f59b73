/** Immutable reports for operators: the progress of a drain or state transfer, and a routing table. */
@NullMarked
package io.kadmos.dht.status;

import org.jspecify.annotations.NullMarked;
