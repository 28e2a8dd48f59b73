/**
 * Locks: {@code LockService} acquires and releases them, {@code LeaseService} renews them, and {@code LockTickets}
 * orders the gateways that wait.
 */
@NullMarked
package io.kadmos.service.lock;

import org.jspecify.annotations.NullMarked;
