/**
 * The command line client: {@code kadmos status}, {@code get}, {@code backup} and the other commands. It uses only the
 * HTTP API, and starts neither Spring nor a node. {@code Cli} selects a command, which sends its requests through
 * {@code io.kadmos.client.internal}, like the Java client.
 */
@NullMarked
package io.kadmos.cli;

import org.jspecify.annotations.NullMarked;
