package io.kadmos.simulation.overlay;

import java.time.Duration;

/**
 * The result of one lookup.
 *
 * @param shareFound the fraction of the true k closest live nodes that the lookup found
 */
record OverlayLookup(int hops, int requests, Duration elapsed, double shareFound) {}
