/** The rules and formats of keys and values, and the functions that update a value. */
@NullMarked
package io.kadmos.service.value;

import org.jspecify.annotations.NullMarked;
