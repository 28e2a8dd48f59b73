/**
 * End-to-end benchmarks that measure nodes through their HTTP API. {@code LoadBenchmark} is the entry point, and its
 * output is the source of the figures in the documentation.
 */
@NullMarked
package io.kadmos.benchmark;

import org.jspecify.annotations.NullMarked;
