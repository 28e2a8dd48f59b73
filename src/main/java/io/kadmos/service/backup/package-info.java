/** Exports and imports backups. */
@NullMarked
package io.kadmos.service.backup;

import org.jspecify.annotations.NullMarked;
