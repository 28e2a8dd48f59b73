/**
 * Tests of the HTTP gateway. Parsers have unit tests; everything else is tested over sockets against a real single-node
 * cluster, {@code RunningGateway}.
 */
@NullMarked
package io.kadmos.http;

import org.jspecify.annotations.NullMarked;
