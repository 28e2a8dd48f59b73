/**
 * Deterministic simulation: runs the core's production classes on a simulated event loop, network and disk. One seed
 * determines everything that happens, so every failure is reproducible. A run is single-threaded, and runs share no
 * state.
 *
 * <p>
 * {@code Simulation} performs one random run, in which {@code Workload} drives the clients, {@code Nemesis} injects
 * faults and {@code LinearizabilityChecker} checks the history. {@code ScriptedScenario} runs step-by-step scenarios,
 * and {@code Mutant} lists the deliberate bugs that the simulation must catch.
 */
@NullMarked
package io.kadmos.simulation;

import org.jspecify.annotations.NullMarked;
