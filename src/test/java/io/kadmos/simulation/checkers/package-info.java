/** Checks the linearizability of client histories and the invariants of the disks. */
@NullMarked
package io.kadmos.simulation.checkers;

import org.jspecify.annotations.NullMarked;
