/** {@code kadmos import}, which reads the exports of other stores. */
@NullMarked
package io.kadmos.cli.migration;

import org.jspecify.annotations.NullMarked;
