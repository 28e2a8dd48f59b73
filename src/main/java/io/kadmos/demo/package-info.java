/**
 * The demo: up to 64 real nodes in one process, which a user can add, stop, start and drain. {@link Demo} is the entry
 * point. Spring does not scan this package, so an ordinary node has none of its routes.
 */
@NullMarked
package io.kadmos.demo;

import org.jspecify.annotations.NullMarked;
