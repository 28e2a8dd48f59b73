/**
 * Tests of the Helm chart. {@code RenderedChart} renders it with the real Helm engine and validates the result against
 * the Kubernetes API types.
 */
@NullMarked
package io.kadmos.chart;

import org.jspecify.annotations.NullMarked;
