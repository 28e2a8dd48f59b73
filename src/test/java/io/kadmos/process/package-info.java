/**
 * Tests of whole processes, which start the packaged jar as users do. {@code ProcessNode} runs one node,
 * {@code ProcessCluster} runs several, and {@code Load} generates client traffic.
 */
@NullMarked
package io.kadmos.process;

import org.jspecify.annotations.NullMarked;
