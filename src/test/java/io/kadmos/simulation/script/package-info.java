/** The steps and conditions from which scenarios are written. */
@NullMarked
package io.kadmos.simulation.script;

import org.jspecify.annotations.NullMarked;
