/** The arguments and results of the service layer. */
@NullMarked
package io.kadmos.service.api;

import org.jspecify.annotations.NullMarked;
