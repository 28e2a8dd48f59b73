/**
 * Scale-down detection, safe stopping and zone detection. With the pod's service account, {@link ApiServer} reads the
 * pod's StatefulSet to find out whether the pod is being removed permanently, the other pods to find its turn in the
 * {@link StopQueue}, and its EndpointSlices to find its zone. Blocks; must not run on the event loop.
 */
@NullMarked
package io.kadmos.kubernetes;

import org.jspecify.annotations.NullMarked;
