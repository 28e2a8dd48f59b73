/**
 * Assembles a node and its gateway from the settings. {@link NodeConfiguration} and {@link GatewayConfiguration} define
 * the main beans, and {@link LocalCluster} runs five nodes in one process. Only the main class imports this package.
 */
@NullMarked
package io.kadmos.config.wiring;

import org.jspecify.annotations.NullMarked;
