/**
 * Assembles a running node from the core components, and is the only entry point from other threads. Any thread may
 * call {@code Node} and read the values that it returns. All other classes, such as {@code RunningNode} and
 * {@code StatusReport}, run only on the event loop.
 */
@NullMarked
package io.kadmos.dht.node;

import org.jspecify.annotations.NullMarked;
