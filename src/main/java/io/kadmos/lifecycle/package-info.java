/**
 * Starts and stops a node: the zone lookup at startup, the drain or safe stop of a pod, and the halt after a fatal
 * error.
 */
@NullMarked
package io.kadmos.lifecycle;

import org.jspecify.annotations.NullMarked;
