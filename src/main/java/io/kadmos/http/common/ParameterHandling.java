package io.kadmos.http.common;

/** What an endpoint does with a parameter. */
public enum ParameterHandling {
    /** The handler reads the parameter. */
    HONOURED,
    /** The request gets 400. */
    REFUSED,
    /** The parameter has no effect. */
    IGNORED
}
