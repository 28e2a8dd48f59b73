/**
 * Watching keys: {@code LongPolls} handles {@code ?wait}, and {@code Streams} handles {@code ?follow}. The event loop
 * adds changes to a {@code SubscriberBuffer}; each long poll and stream has a virtual thread.
 */
@NullMarked
package io.kadmos.http.watch;

import org.jspecify.annotations.NullMarked;
