/** Virtual time, and the simulated event loop, clock, network and disk. */
@NullMarked
package io.kadmos.simulation.runtime;

import org.jspecify.annotations.NullMarked;
