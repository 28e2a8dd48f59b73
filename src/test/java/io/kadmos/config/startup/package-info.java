/** Tests of the package {@code config.startup}. */
@NullMarked
package io.kadmos.config.startup;

import org.jspecify.annotations.NullMarked;
