/** Process-wide concerns: calls to the C library, the native heap and fatal JVM errors. */
@NullMarked
package io.kadmos.platform.process;

import org.jspecify.annotations.NullMarked;
