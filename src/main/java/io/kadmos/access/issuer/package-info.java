/** Verifies the signed tokens (JWTs) of external issuers, and keeps their signing keys. */
@NullMarked
package io.kadmos.access.issuer;

import org.jspecify.annotations.NullMarked;
