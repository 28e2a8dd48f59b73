/**
 * The Tomcat integration, and the only package that depends on Tomcat's classes. It adds what neither a setting nor the
 * Servlet API offers: connection limits per address, limits on the total time of a request, and problem responses to
 * requests that Tomcat cannot parse. Three classes extend Tomcat internals: {@code ClientProtocol},
 * {@code ClientEndpoint} and {@code WatchedConnection} with its subclass. {@code TomcatInternalsTest} fails when those
 * internals change.
 */
@NullMarked
package io.kadmos.http.tomcat;

import org.jspecify.annotations.NullMarked;
