/** What all commands share: the terminal, the options of a connection, and failures. */
@NullMarked
package io.kadmos.cli.common;

import org.jspecify.annotations.NullMarked;
