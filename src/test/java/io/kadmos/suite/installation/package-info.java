/** The suite {@code installation}: the archive, the procedures of the guide, and the command line. */
@NullMarked
package io.kadmos.suite.installation;

import org.jspecify.annotations.NullMarked;
