/**
 * The Java client of Kadmos. Start with {@link io.kadmos.client.KadmosClient}. This package is a public API, and must
 * compile for Java 17.
 */
@NullMarked
package io.kadmos.client;

import org.jspecify.annotations.NullMarked;
