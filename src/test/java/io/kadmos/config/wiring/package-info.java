/** Tests of the package {@code config.wiring}. */
@NullMarked
package io.kadmos.config.wiring;

import org.jspecify.annotations.NullMarked;
