/** File permissions, durable directory entries, and the file of a generated cluster secret. */
@NullMarked
package io.kadmos.platform.files;

import org.jspecify.annotations.NullMarked;
