package io.kadmos.http.common;

import jakarta.servlet.http.HttpServletRequest;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/** The query string of a request, decoded as HTML forms are ({@code +} is a space). */
public record Query(@Nullable String raw) {

    public static Query of(HttpServletRequest request) {
        return new Query(request.getQueryString());
    }

    /**
     * The names of all parameters.
     *
     * @throws Problem if one cannot be decoded
     */
    List<String> names() {
        return raw == null
                ? List.of()
                : Stream.of(raw.split("&")).filter(pair -> !pair.isEmpty()).map(Query::name).toList();
    }

    boolean has(Parameter parameter) {
        return names().contains(parameter.text());
    }

    /** Whether the query names a lock and its holder. Terraform also sends either one alone. */
    public boolean hasGuard() {
        return has(Parameter.LOCK_KEY) && has(Parameter.HOLDER_ID);
    }

    /**
     * The value of a parameter, if it is there.
     *
     * @throws Problem if it is there twice or cannot be decoded
     */
    public Optional<String> once(Parameter parameter) {
        return once(parameter.text());
    }

    Optional<String> once(String name) {
        if (raw == null) {
            return Optional.empty();
        }
        String found = null;
        for (String pair : raw.split("&", -1)) {
            if (name(pair).equals(name)) {
                int equals = pair.indexOf('=');
                if (found != null) {
                    throw new Problem(Kind.BAD_REQUEST, "the query parameter \"" + name + "\" must appear only once");
                }
                found = equals < 0 ? "" : decode(pair.substring(equals + 1));
            }
        }
        return Optional.ofNullable(found);
    }

    /**
     * Whether a parameter stands alone or is {@code true}, in any letter case.
     *
     * @throws Problem if it has a value other than {@code true} and {@code false}
     */
    public boolean flag(Parameter parameter) {
        String name = parameter.text();
        return switch (once(name).orElse("false").toLowerCase(Locale.ROOT)) {
            case "", "true" -> true;
            case "false" -> false;
            default -> throw Problem.invalid(Kind.BAD_REQUEST, name, once(name).orElseThrow(), "true, false or have"
                    + " no value");
        };
    }

    /**
     * Like {@link #flag}, for a parameter whose presence selects the operation.
     *
     * @throws Problem if it has a value other than {@code true}
     */
    public boolean selects(Parameter parameter) {
        Optional<String> value = once(parameter);
        if (value.filter(text -> !text.isEmpty() && !text.equalsIgnoreCase("true")).isPresent()) {
            throw Problem.invalid(Kind.BAD_REQUEST, parameter.text(), value.get(), "true or have no value");
        }
        return value.isPresent();
    }

    /**
     * The consistency that a read asks for.
     *
     * @throws Problem if it is unknown
     */
    public Consistency consistency() {
        return switch (once("consistency").orElse("linearizable")) {
            case "linearizable" -> Consistency.LINEARIZABLE;
            case "local" -> Consistency.LOCAL;
            case "snapshot" -> throw new Problem(Kind.BAD_REQUEST, "consistency=snapshot is supported only for a"
                    + " listing; to follow the snapshots of a prefix, use \"wait\"");
            default -> throw Problem.invalid(Kind.BAD_REQUEST, "consistency", once("consistency").orElseThrow(),
                    "linearizable or local");
        };
    }

    /**
     * The part of a key in a parameter, empty if it is not there.
     *
     * @throws Problem if no key can have it
     */
    public String partOfKey(Parameter parameter) {
        String name = parameter.text();
        String text = atMostAKey(parameter);
        if (text.chars().anyMatch(Character::isISOControl)) {
            throw new Problem(Kind.BAD_REQUEST, "\"" + name + "\" must not contain control characters");
        }
        return text;
    }

    /**
     * The text of a parameter, empty if it is not there.
     *
     * @throws Problem if it is longer than any key
     */
    public String atMostAKey(Parameter parameter) {
        String name = parameter.text();
        String text = once(name).orElse("");
        if (text.getBytes(StandardCharsets.UTF_8).length > Key.MAX_BYTES) {
            throw new Problem(Kind.BAD_REQUEST, "\"" + name + "\" must be at most " + Key.MAX_BYTES + " bytes");
        }
        return text;
    }

    /**
     * The id in a parameter, if it is there.
     *
     * @throws Problem if it is no id, or is there twice
     */
    public Optional<Id> id(Parameter parameter) {
        String name = parameter.text();
        return once(name).map(text -> {
            try {
                return Id.parse(text);
            } catch (IllegalArgumentException e) {
                throw Problem.invalid(Kind.BAD_REQUEST, name, text, "40 hexadecimal digits");
            }
        });
    }

    private static String name(String pair) {
        int equals = pair.indexOf('=');
        return decode(equals < 0 ? pair : pair.substring(0, equals));
    }

    private static String decode(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new Problem(Kind.BAD_REQUEST, "the query has an invalid percent-encoding");
        }
    }
}
