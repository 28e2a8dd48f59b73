/** The wording that the messages of the core and of the shell share. */
@NullMarked
package io.kadmos.dht.text;

import org.jspecify.annotations.NullMarked;
