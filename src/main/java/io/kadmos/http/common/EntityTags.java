package io.kadmos.http.common;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Conditions.Tags;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/** Converts versions to entity tags, and parses the lists of tags in conditions (RFC 9110 §8.8.3, §13.1.1, §13.1.2). */
public final class EntityTags {

    /** One element of a list with the comma before it: a tag, an unquoted version as in listings, or nothing. */
    private static final Pattern ELEMENT = Pattern
            .compile("(?:^|\\G,)[ \\t]*(?:(W/)?\"([\\x21\\x23-\\x7e\\x80-\\xff]*)\"|([0-9a-f]{32}))?[ \\t]*");

    private static final Pattern WEAK = Pattern.compile("W/\"[^\"]*\"");
    /** A version with the suffix that Apache and Caddy add when they compress a response. Such a tag counts as weak. */
    private static final Pattern COMPRESSED = Pattern.compile("([0-9a-f]{32})(-(?:gzip|br|zstd|deflate))");
    private static final Pattern COMPRESSED_TAG = Pattern.compile("(W/)?\"" + COMPRESSED + '"');
    /** Tags without a trace of a version: a version with a mistake around it must not count as another tag. */
    private static final Pattern FOREIGN_TAGS = Pattern
            .compile("(?!.*\\p{XDigit}{32})(?:(?:(?:W/)?\"[^\"]*+\"|[\\w.-]++)[ \\t,]*+)++");

    private EntityTags() {}

    /** The strong tag of a version. */
    public static String of(Version version) {
        return '"' + version.text() + '"';
    }

    /**
     * The conditions of a request.
     *
     * @throws Problem if one is malformed: it must not count as absent
     */
    public static Conditions conditions(HttpServletRequest request) {
        return conditions("If-Match", list(request, "If-Match"), "If-None-Match", ifNoneMatch(request));
    }

    /**
     * Parses the JSON fields that stand for both headers.
     *
     * @throws Problem if one is malformed
     */
    public static Conditions conditions(Optional<String> ifMatch, Optional<String> ifNoneMatch) {
        return conditions("\"ifMatch\"", ifMatch, "\"ifNoneMatch\"", ifNoneMatch);
    }

    private static Conditions conditions(String matchName, Optional<String> ifMatch, String noneMatchName,
            Optional<String> ifNoneMatch) {
        return ifMatch.isEmpty() && ifNoneMatch.isEmpty()
                ? Conditions.NONE
                : new Conditions(tags(matchName, ifMatch, false), tags(noneMatchName, ifNoneMatch, true));
    }

    /**
     * Rejects conditions on a resource that has no version. A read may carry cache validators: none of them matches, so
     * the full response is correct.
     *
     * @throws Problem if the request has a condition that would be ignored
     */
    public static void refuseConditions(HttpServletRequest request) {
        for (String name : isRead(request)
                ? List.of("If-Match")
                : List.of("If-Match", "If-None-Match", "If-Unmodified-Since")) {
            if ((name.equals("If-None-Match") ? ifNoneMatch(request) : list(request, name)).isPresent()) {
                throw new Problem(Kind.BAD_REQUEST, name + " is supported only on requests for a single key");
            }
        }
    }

    /** The same problem, with the cause and remedy if it is a 412 and the header If-Match has a weak tag. */
    public static Problem explainWeakTag(Problem problem, HttpServletRequest request) {
        return explainWeakTag(problem, list(request, "If-Match"));
    }

    /** The same for the value of an If-Match condition. */
    public static Problem explainWeakTag(Problem problem, Optional<String> ifMatch) {
        if (problem.kind() != Kind.PRECONDITION_FAILED) {
            return problem;
        }
        Matcher compressed = COMPRESSED_TAG.matcher(ifMatch.orElse(""));
        if (compressed.find()) {
            String added = (compressed.group(1) == null ? "" : "W/ and the ") + compressed.group(3);
            return problem.withDetail("If-Match has the ETag " + compressed.group() + ", which never matches. A proxy"
                    + " that compresses responses changes ETags: remove the " + added
                    + ", or send Kadmos-Version instead");
        }
        Matcher weak = WEAK.matcher(ifMatch.orElse(""));
        return weak.find()
                ? problem.withDetail("If-Match has the weak ETag " + weak.group() + ", which never matches. A proxy"
                        + " that compresses responses weakens ETags: remove the W/, or send Kadmos-Version instead")
                : problem;
    }

    /**
     * An If-None-Match that names no version holds for every file and folder, so WebDAV drops it. Joplin sends an
     * unquoted one with every method but GET and HEAD, to bypass a cache.
     */
    private static Optional<String> ifNoneMatch(HttpServletRequest request) {
        return list(request, "If-None-Match")
                .filter(tags -> isRead(request) || !KeyPath.isOfWebDav(request)
                        || !FOREIGN_TAGS.matcher(tags).matches());
    }

    private static boolean isRead(HttpServletRequest request) {
        return request.getMethod().equals("GET") || request.getMethod().equals("HEAD");
    }

    private static Optional<String> list(HttpServletRequest request, String header) {
        return request.getHeader(header) == null
                ? Optional.empty()
                : Optional.of(String.join(",", Collections.list(request.getHeaders(header))));
    }

    private static @Nullable Tags tags(String name, Optional<String> list, boolean weakMatches) {
        return list.map(text -> parse(text, weakMatches)
                .orElseThrow(() -> Problem.invalid(Kind.BAD_REQUEST, name, text,
                        "* or a comma-separated list of ETags, as in the header ETag or Kadmos-Version")))
                .orElse(null);
    }

    /**
     * Reads a list of tags, or {@code *}.
     *
     * @param weakMatches whether a weak tag matches the version that it names, or no version
     */
    static Optional<Tags> parse(String list, boolean weakMatches) {
        if (list.strip().equals("*")) {
            return Optional.of(new Tags.Any());
        }
        Set<Version> versions = new HashSet<>();
        Matcher element = ELEMENT.matcher(list);
        int end = 0;
        boolean any = false;
        while (element.find()) {
            end = element.end();
            String tag = element.group(2) == null ? element.group(3) : element.group(2);
            any |= tag != null;
            if (tag != null && (weakMatches || element.group(1) == null)) {
                Version.parse(weakMatches ? withoutCompressionSuffix(tag) : tag).ifPresent(versions::add);
            }
        }
        return any && end == list.length()
                ? Optional.of(new Tags.OneOf(versions))
                : Optional.empty();
    }

    private static String withoutCompressionSuffix(String tag) {
        Matcher compressed = COMPRESSED.matcher(tag);
        return compressed.matches() ? compressed.group(1) : tag;
    }
}
