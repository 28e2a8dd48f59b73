/**
 * What handlers need from a client connection, independent of the web server: time limits, and a writer of server-sent
 * events.
 */
@NullMarked
package io.kadmos.http.connection;

import org.jspecify.annotations.NullMarked;
