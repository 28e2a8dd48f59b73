package io.kadmos.access;

import java.util.List;
import java.util.regex.Pattern;

/** Finds the prefixes in the tokens and policies files that are valid, but probably match no key. Stateless. */
public final class PrefixMistakes {

    private static final List<Mistake> ALL = List.of(
            new Mistake("^/", "prefix begins with a slash, so it matches only keys that do, such as those imported from"
                    + " etcd; the key of /kv/carts/1 is carts/1, and that of /kv//carts/1 is /carts/1"),
            new Mistake("^\\w+://|^(?:localhost|[^/]*[.:][^/]*)/(?:kv|dav)/",
                    "prefix looks like a URL, but the key of http://host:8080/kv/carts/1 is carts/1; keep only what"
                            + " follows /kv/ or /dav/"),
            new Mistake("\\$[{(]|\\{\\{|(?:^|/)(?:\\$[A-Za-z_]\\w*|\\{sub})(?:/|$)",
                    "a variable such as ${sub} is not substituted in a prefix; write one entry for each value"),
            new Mistake("\\*",
                    "* is not a wildcard in a prefix; write carts/ for all keys below carts/, and \"\" for all keys"),
            new Mistake("%\\p{XDigit}{2}", "prefix is not percent-decoded; write the characters of the key itself"),
            new Mistake("^\\p{javaWhitespace}|\\p{javaWhitespace}$",
                    "prefix begins or ends with white space, which keys must match"),
            new Mistake(YamlSyntax.INVISIBLE,
                    "prefix has a no-break space or another invisible character, which keys must match"));

    private record Mistake(Pattern sign, String warning) {

        Mistake(String sign, String warning) {
            this(Pattern.compile(sign), warning);
        }
    }

    private PrefixMistakes() {}

    /** The warnings about a prefix. They do not quote it. */
    static List<String> of(String prefix) {
        return ALL.stream().filter(each -> each.sign.matcher(prefix).find()).map(Mistake::warning).toList();
    }

    /** The warnings about prefixes, each after its prefix. A pasted URL is quoted without its password. */
    public static List<String> quoting(List<String> prefixes) {
        return prefixes.stream().flatMap(prefix -> of(prefix).stream()
                .map(warning -> "\"" + prefix.replaceFirst("://.*@", "://...@") + "\": " + warning)).toList();
    }
}
