/** Client traffic for a cluster of processes, and the check that its history is linearizable. */
@NullMarked
package io.kadmos.testing.load;

import org.jspecify.annotations.NullMarked;
