/**
 * The HTTP gateway for {@code /kv} and {@code /cluster}. Each request runs on its own virtual thread, which parses it,
 * calls the node through {@link io.kadmos.http.Operations} within the limits of {@link io.kadmos.http.Admission}, and
 * turns the outcome into a response. Errors are thrown as a {@link io.kadmos.http.problem.Problem}.
 */
@NullMarked
package io.kadmos.http;

import org.jspecify.annotations.NullMarked;
