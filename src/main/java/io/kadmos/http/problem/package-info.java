/** Writes problems as RFC 9457 responses, in the form that each client needs. */
@NullMarked
package io.kadmos.http.problem;

import org.jspecify.annotations.NullMarked;
