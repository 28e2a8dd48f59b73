/** Injects deliberate protocol bugs, and tests that the simulation catches each of them. */
@NullMarked
package io.kadmos.simulation.mutants;

import org.jspecify.annotations.NullMarked;
