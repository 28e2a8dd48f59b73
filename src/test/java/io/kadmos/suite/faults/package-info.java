/** The suite {@code faults}: scaling, outages, failing disks and overload, with real processes. */
@NullMarked
package io.kadmos.suite.faults;

import org.jspecify.annotations.NullMarked;
