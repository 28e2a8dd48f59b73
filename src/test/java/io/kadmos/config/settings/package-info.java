/** Tests of the package {@code config.settings}. */
@NullMarked
package io.kadmos.config.settings;

import org.jspecify.annotations.NullMarked;
