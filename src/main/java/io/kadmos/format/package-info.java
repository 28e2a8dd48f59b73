/** The text formats that the server and the command line client share: JSON, durations, sizes and key names. */
@NullMarked
package io.kadmos.format;

import org.jspecify.annotations.NullMarked;
