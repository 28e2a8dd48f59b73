/** The front end of {@code /kv/}, and its requests for a single key. */
@NullMarked
package io.kadmos.http.kv;

import org.jspecify.annotations.NullMarked;
