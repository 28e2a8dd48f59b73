/** The typed failures of all operations, and their catalog. Front ends turn them into responses. */
@NullMarked
package io.kadmos.problem;

import org.jspecify.annotations.NullMarked;
