/** Divides the heap and the file descriptors among the components, and derives the limits on clients. */
@NullMarked
package io.kadmos.config.limits;

import org.jspecify.annotations.NullMarked;
