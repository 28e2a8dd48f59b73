/** Tests of metrics, traces and log output. */
@NullMarked
package io.kadmos.observability;

import org.jspecify.annotations.NullMarked;
