/**
 * The tests of whole processes that every change must pass: crashes, the upgrade from the last release, the data of all
 * releases, and the tutorial.
 */
@NullMarked
package io.kadmos.process;

import org.jspecify.annotations.NullMarked;
