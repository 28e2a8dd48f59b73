/** The commands for tokens, sessions and policies. */
@NullMarked
package io.kadmos.cli.access;

import org.jspecify.annotations.NullMarked;
