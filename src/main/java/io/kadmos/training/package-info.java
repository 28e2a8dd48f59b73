/** The cluster and the load of the run that trains the AOT cache. */
@NullMarked
package io.kadmos.training;

import org.jspecify.annotations.NullMarked;
