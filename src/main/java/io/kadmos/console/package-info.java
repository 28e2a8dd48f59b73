/**
 * The web console. Its pages are static files in {@code static/console} that use only the HTTP API.
 * {@code ConsolePages} maps their paths, and {@code ConsoleHeaders} sets their security headers.
 */
@NullMarked
package io.kadmos.console;

import org.jspecify.annotations.NullMarked;
