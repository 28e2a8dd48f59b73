/** The machines of a run, the production nodes on them, and their operator. */
@NullMarked
package io.kadmos.simulation.cluster;

import org.jspecify.annotations.NullMarked;
