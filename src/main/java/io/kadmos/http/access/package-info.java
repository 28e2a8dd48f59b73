/**
 * Access control: {@code TokenAuthorization}, {@code RateLimit}, {@code BrowserRules} for origins and hosts, and
 * {@code ClientQuota} for long-lived clients. Runs on the request thread.
 */
@NullMarked
package io.kadmos.http.access;

import org.jspecify.annotations.NullMarked;
