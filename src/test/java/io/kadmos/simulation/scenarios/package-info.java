/** Scripted scenarios, each of which leads a cluster into one rare situation, and the tests that run them. */
@NullMarked
package io.kadmos.simulation.scenarios;

import org.jspecify.annotations.NullMarked;
