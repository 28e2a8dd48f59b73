/**
 * Clients that follow keys: {@code GET /kv/{key}?wait} waits for a change, {@code ?follow} is a stream of changes. The
 * event loop tells changes; each waiting request and each stream has a virtual thread.
 */
@NullMarked
package io.kadmos.http.following;

import org.jspecify.annotations.NullMarked;
