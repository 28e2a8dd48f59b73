/**
 * Tests of the Dockerfile's image in real containers, built on {@code ContainerCluster} and {@code ContainerNode}. They
 * require a Docker engine, and are skipped if none is reachable.
 */
@NullMarked
package io.kadmos.suite.deployment.container;

import org.jspecify.annotations.NullMarked;
