/** The folders of WebDAV: {@code FolderService} lists and deletes them, and {@code FolderTransfer} copies and moves. */
@NullMarked
package io.kadmos.service.folder;

import org.jspecify.annotations.NullMarked;
