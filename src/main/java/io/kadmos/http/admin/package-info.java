/** {@code /cluster}: status, introspection, stop check, drain and recovery. Runs on the thread of the request. */
@NullMarked
package io.kadmos.http.admin;

import org.jspecify.annotations.NullMarked;
