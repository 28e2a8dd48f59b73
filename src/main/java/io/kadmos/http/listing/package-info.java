/** Lists keys as JSON pages or lines. */
@NullMarked
package io.kadmos.http.listing;

import org.jspecify.annotations.NullMarked;
