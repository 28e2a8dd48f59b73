/** Tests of the OpenAPI document, and the validator that other tests apply to responses. */
@NullMarked
package io.kadmos.http.openapi;

import org.jspecify.annotations.NullMarked;
