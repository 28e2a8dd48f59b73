/** Collects every public name of Kadmos and compares them with the checked-in list. */
@NullMarked
package io.kadmos.contract;

import org.jspecify.annotations.NullMarked;
