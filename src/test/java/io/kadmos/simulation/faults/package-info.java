/** Chooses, injects and heals the faults of a random run. */
@NullMarked
package io.kadmos.simulation.faults;

import org.jspecify.annotations.NullMarked;
