/** The suite {@code deployment}: containers, Kubernetes, token issuers, Prometheus and tracing. */
@NullMarked
package io.kadmos.suite.deployment;

import org.jspecify.annotations.NullMarked;
