/**
 * Scale-down detection. {@link ApiServer} finds out whether this node's pod is being removed permanently, by reading
 * its own StatefulSet with the pod's service account. Blocks; must not run on the event loop.
 */
@NullMarked
package io.kadmos.kubernetes;

import org.jspecify.annotations.NullMarked;
