/** Tests of simulated clusters that receive malformed, replayed or unauthenticated datagrams. */
@NullMarked
package io.kadmos.simulation.security;

import org.jspecify.annotations.NullMarked;
