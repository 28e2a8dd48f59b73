/**
 * Lists keys in order: {@code Listings} serves {@code GET /kv/} as pages or as a stream, and {@code Folders} serves
 * WebDAV's PROPFIND. Runs on the request thread.
 */
@NullMarked
package io.kadmos.http.listing;

import org.jspecify.annotations.NullMarked;
