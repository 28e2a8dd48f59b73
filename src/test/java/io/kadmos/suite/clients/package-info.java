/** The suite {@code clients}: the three clients, the examples, proxies, WebDAV, and the programs of the recipes. */
@NullMarked
package io.kadmos.suite.clients;

import org.jspecify.annotations.NullMarked;
