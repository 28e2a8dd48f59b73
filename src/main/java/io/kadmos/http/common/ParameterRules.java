package io.kadmos.http.common;

import java.util.List;

/**
 * One row of {@code HttpEndpoint}. Immutable.
 *
 * @param selectors the row applies only to a query with one of these; empty if it applies to any query
 */
record ParameterRules(Others others, List<Parameter> selectors, List<Parameter> honoured, List<Parameter> ignored) {

    /** What becomes of the names that a row does not list. */
    enum Others {
        REFUSED,
        /** Browsers, caches and download tools add parameters to the URL of a value. */
        IGNORED_UNLESS_OF_WRITE,
        /** The query is not even decoded. */
        UNCHECKED
    }

    static ParameterRules accepts(Parameter... honoured) {
        return new ParameterRules(Others.REFUSED, List.of(), List.of(honoured), List.of());
    }

    static ParameterRules reads(Parameter... honoured) {
        return new ParameterRules(Others.IGNORED_UNLESS_OF_WRITE, List.of(), List.of(honoured), List.of());
    }

    static ParameterRules unchecked() {
        return new ParameterRules(Others.UNCHECKED, List.of(), List.of(), List.of());
    }

    ParameterRules when(Parameter... anyOf) {
        return new ParameterRules(others, List.of(anyOf), honoured, ignored);
    }

    /** Ignores parameters that a client sends because it uses one URL for several requests. */
    ParameterRules ignores(Parameter... parameters) {
        return new ParameterRules(others, selectors, honoured, List.of(parameters));
    }

    boolean selects(Query query) {
        return selectors.isEmpty() || (query.raw() != null && selectors.stream().anyMatch(query::has));
    }
}
