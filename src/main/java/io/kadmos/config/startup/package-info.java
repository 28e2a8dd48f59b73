/**
 * Checks that run before a node creates files or sends messages. {@link CommandLine} parses the arguments, {@link
 * SettingsCheck} finds mistakes that Spring would ignore, and {@link StartFailures} turns a failure into a one-line
 * error. Runs on the startup thread.
 */
@NullMarked
package io.kadmos.config.startup;

import org.jspecify.annotations.NullMarked;
