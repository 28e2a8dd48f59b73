/** The commands that run and supervise another program: {@code kadmos lock} and {@code kadmos dev}. */
@NullMarked
package io.kadmos.cli.process;

import org.jspecify.annotations.NullMarked;
