/** The commands that compare two states of a prefix or directory, and turn one into the other. */
@NullMarked
package io.kadmos.cli.sync;

import org.jspecify.annotations.NullMarked;
