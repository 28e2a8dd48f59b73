/** The requests for a lock. {@code Locks} parses them, and {@code LockWaits} waits until the lock is free. */
@NullMarked
package io.kadmos.http.lock;

import org.jspecify.annotations.NullMarked;
