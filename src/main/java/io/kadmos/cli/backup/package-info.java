/** {@code kadmos backup} and {@code kadmos restore}. */
@NullMarked
package io.kadmos.cli.backup;

import org.jspecify.annotations.NullMarked;
