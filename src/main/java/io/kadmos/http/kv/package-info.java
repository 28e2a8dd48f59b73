/**
 * Requests for a single key: {@code KeyValueServlet}, and the parsers for paths, queries, headers and bodies. Runs on
 * the request thread.
 */
@NullMarked
package io.kadmos.http.kv;

import org.jspecify.annotations.NullMarked;
