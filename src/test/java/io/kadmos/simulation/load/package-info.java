/** Clusters under a load that keeps its rate: their capacity, their recovery from overload, and their largest size. */
@NullMarked
package io.kadmos.simulation.load;

import org.jspecify.annotations.NullMarked;
