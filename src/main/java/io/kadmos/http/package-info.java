/** The HTTP gateway. Its front ends parse requests, call the service layer, and write responses. */
@NullMarked
package io.kadmos.http;

import org.jspecify.annotations.NullMarked;
