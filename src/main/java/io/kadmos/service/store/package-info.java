/** Blocking calls to the node, without permission checks. Only the service layer may use them. */
@NullMarked
package io.kadmos.service.store;

import org.jspecify.annotations.NullMarked;
