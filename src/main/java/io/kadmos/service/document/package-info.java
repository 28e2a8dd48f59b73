/**
 * The tokens and policies that the cluster stores. {@code AccessInForce} combines them with this node's files, and
 * {@code AccessGate} holds a request until they are fresh. {@code TokenService} and {@code PolicyService} change them
 * through {@code AccessEditor}.
 */
@NullMarked
package io.kadmos.service.document;

import org.jspecify.annotations.NullMarked;
