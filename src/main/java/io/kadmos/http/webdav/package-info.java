/** The WebDAV front end. */
@NullMarked
package io.kadmos.http.webdav;

import org.jspecify.annotations.NullMarked;
