/**
 * Assembles a node and its gateway from the settings. {@link NodeConfiguration} and {@link GatewayConfiguration} define
 * the main beans, and {@link BareNode} is a node without a gateway. Only the demo imports this package.
 */
@NullMarked
package io.kadmos.config.wiring;

import org.jspecify.annotations.NullMarked;
