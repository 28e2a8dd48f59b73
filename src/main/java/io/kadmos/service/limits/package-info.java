/** The limits on memory, concurrency and sizes, and the queue in which requests wait for them. */
@NullMarked
package io.kadmos.service.limits;

import org.jspecify.annotations.NullMarked;
