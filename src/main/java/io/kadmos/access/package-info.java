/** Decides who may do what, and how often. Whatever no rule allows is denied. */
@NullMarked
package io.kadmos.access;

import org.jspecify.annotations.NullMarked;
