/**
 * Tests the whole API against a model. {@link io.kadmos.model.Generator} turns a seed into steps, and
 * {@link io.kadmos.model.Run} sends them over HTTP to a {@link io.kadmos.model.ModelNode}, whose clock and calls to the
 * store it controls. The classes named {@code …Rules} say which changes, responses and audit lines are allowed. A
 * comment that begins with "Exception:" marks a case that the manual exempts from a rule.
 */
@NullUnmarked
package io.kadmos.model;

import org.jspecify.annotations.NullUnmarked;
