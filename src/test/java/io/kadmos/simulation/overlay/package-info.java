/** Simulates Kademlia routing alone, with thousands of nodes. */
@NullMarked
package io.kadmos.simulation.overlay;

import org.jspecify.annotations.NullMarked;
