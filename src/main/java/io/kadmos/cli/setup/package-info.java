/** {@code kadmos init}, which writes the settings and certificates of a new cluster. */
@NullMarked
package io.kadmos.cli.setup;

import org.jspecify.annotations.NullMarked;
