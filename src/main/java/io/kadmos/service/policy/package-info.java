/** Prefix policies: their file, and their effect on every read and write of a client. */
@NullMarked
package io.kadmos.service.policy;

import org.jspecify.annotations.NullMarked;
