/** Reads requests and writes responses in the ways that all front ends share. */
@NullMarked
package io.kadmos.http.common;

import org.jspecify.annotations.NullMarked;
