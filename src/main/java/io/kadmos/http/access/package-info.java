/** Authenticates requests, and applies the rules for browsers. */
@NullMarked
package io.kadmos.http.access;

import org.jspecify.annotations.NullMarked;
