/** The suite {@code console}: the console in a real browser, the reports that it shows, and the demo. */
@NullMarked
package io.kadmos.suite.console;

import org.jspecify.annotations.NullMarked;
