package io.kadmos.http.common;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Every query parameter of Kadmos. {@link HttpEndpoint} lists the requests that honour each. */
public enum Parameter {

    /** {@code ?ttl}. */
    TTL("ttl"),
    /** {@code ?initialTtl}. */
    INITIAL_TTL("initialTtl"),
    /** {@code ?add}. */
    ADD("add"),
    /** {@code ?append}. */
    APPEND("append"),
    /** {@code ?touch}. */
    TOUCH("touch"),
    /** {@code ?wait}. */
    WAIT("wait"),
    /** {@code ?follow}. */
    FOLLOW("follow"),
    /** {@code ?values}. */
    VALUES("values"),
    /** {@code ?since}. */
    SINCE("since"),
    /** {@code ?prefix}. */
    PREFIX("prefix"),
    /** {@code ?after}. */
    AFTER("after"),
    /** {@code ?delimiter}. */
    DELIMITER("delimiter"),
    /** {@code ?limit}. */
    LIMIT("limit"),
    /** {@code ?existing}. */
    EXISTING("existing"),
    /** {@code ?keysOnly}. */
    KEYS_ONLY("keysOnly"),
    /** {@code ?partial}. */
    PARTIAL("partial"),
    /** {@code ?confirm}. */
    CONFIRM("confirm"),
    /** {@code ?node}. */
    NODE("node"),
    /** {@code ?key}. */
    KEY("key"),
    /** {@code ?lockKey}. */
    LOCK_KEY("lockKey"),
    /** {@code ?ID}. */
    HOLDER_ID("ID"),
    /** {@code ?lease}. */
    LEASE("lease"),
    /** {@code ?renew}. */
    RENEW("renew"),
    /** {@code ?unlock}. */
    UNLOCK("unlock"),
    /** {@code ?consistency}. */
    CONSISTENCY("consistency"),
    /** {@code ?before}. */
    BEFORE("before"),
    /** {@code ?lock}. */
    LOCK("lock"),
    /** {@code ?initial}. */
    INITIAL("initial"),
    /** {@code ?keepEncoded}. */
    KEEP_ENCODED("keepEncoded"),
    /** {@code ?reset}. */
    RESET("reset"),
    /** {@code ?lastEventId}. */
    LAST_EVENT_ID("lastEventId"),
    /** {@code ?includeCaches}. */
    INCLUDE_CACHES("includeCaches"),
    /** {@code ?reportConsistency}. */
    REPORT_CONSISTENCY("reportConsistency"),
    /** {@code ?allowSelf}. */
    ALLOW_SELF("allowSelf"),
    /** {@code ?prune}. */
    PRUNE("prune"),
    /** {@code ?replaceFiles}. */
    REPLACE_FILES("replaceFiles"),
    /** {@code ?id}. */
    ID("id"),
    /** {@code ?from}. */
    FROM("from"),
    /** {@code ?count}. */
    COUNT("count"),
    /** {@code ?history}. */
    HISTORY("history"),
    /** {@code ?writes}. */
    WRITES("writes"),
    /** {@code ?replaces}. */
    REPLACES("replaces");

    private static final Map<String, Parameter> BY_NAME = Arrays.stream(values())
            .collect(Collectors.toUnmodifiableMap(Parameter::text, Function.identity()));

    private final String text;

    Parameter(String text) {
        this.text = text;
    }

    static Optional<Parameter> named(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    /** The name in a query. */
    public String text() {
        return text;
    }
}
