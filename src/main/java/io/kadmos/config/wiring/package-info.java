/**
 * Assembles a node and its gateway from the settings, and shuts them down. {@link NodeConfiguration} and {@link
 * GatewayConfiguration} define the main beans, {@link HeapShares} divides the memory, and {@link LocalCluster} runs
 * five nodes in one process. Only the main class imports this package.
 */
@NullMarked
package io.kadmos.config.wiring;

import org.jspecify.annotations.NullMarked;
