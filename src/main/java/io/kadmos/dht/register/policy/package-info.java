/** The replicas' part of prefix policies: counts usage, and evicts from caches (protocol.md P1 to P3). */
@NullMarked
package io.kadmos.dht.register.policy;

import org.jspecify.annotations.NullMarked;
