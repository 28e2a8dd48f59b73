/** What the server and the command line client share to read their input: JSON, times, sizes and key names. */
@NullMarked
package io.kadmos.format;

import org.jspecify.annotations.NullMarked;
