/**
 * Fixtures that the gate and the suites share. {@code ProcessNode} runs one node from the packaged jar, and {@code
 * ProcessCluster} runs several.
 */
@NullMarked
package io.kadmos.testing;

import org.jspecify.annotations.NullMarked;
