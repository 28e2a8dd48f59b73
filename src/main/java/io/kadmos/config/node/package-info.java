/** Turns the settings into a node's addresses and its open storage. */
@NullMarked
package io.kadmos.config.node;

import org.jspecify.annotations.NullMarked;
