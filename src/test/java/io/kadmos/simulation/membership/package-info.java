/** Tests of simulated clusters whose nodes join, leave, fail or upgrade. */
@NullMarked
package io.kadmos.simulation.membership;

import org.jspecify.annotations.NullMarked;
