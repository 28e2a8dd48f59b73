/** The clients that put load on a simulated cluster and record their results. */
@NullMarked
package io.kadmos.simulation.clients;

import org.jspecify.annotations.NullMarked;
