/** The commands that inspect a cluster and change its members. */
@NullMarked
package io.kadmos.cli.cluster;

import org.jspecify.annotations.NullMarked;
