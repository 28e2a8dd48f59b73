/** The operations of the store for all front ends. Each checks permissions, and stays within the memory limits. */
@NullMarked
package io.kadmos.service;

import org.jspecify.annotations.NullMarked;
