/** Tests of {@code platform}: real files, sockets and threads. */
@NullMarked
package io.kadmos.platform;

import org.jspecify.annotations.NullMarked;
