/** The commands that read, write and watch keys. */
@NullMarked
package io.kadmos.cli.keys;

import org.jspecify.annotations.NullMarked;
