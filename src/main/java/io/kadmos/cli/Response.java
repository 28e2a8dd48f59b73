package io.kadmos.cli;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

import io.kadmos.format.Json;

/** The response of one node, whose body has not been read yet. */
record Response(String url, int status, HttpHeaders headers, InputStream body) implements Closeable {

    private static final int MAX_JSON_BYTES = 64 << 20;
    private static final int MAX_PROBLEM_BYTES = 64 << 10;
    private static final Set<Integer> TEMPORARY = Set.of(429, 502, 503, 504);

    @Nullable String header(String name) {
        return headers.firstValue(name).orElse(null);
    }

    /** Returns this response if its status is 2xx. @throws IOException if a retry may succeed */
    Response successful() throws IOException {
        if (status / 100 == 2) {
            return this;
        }
        Json problem = Json.parse(new String(body.readNBytes(MAX_PROBLEM_BYTES), StandardCharsets.UTF_8))
                .orElseGet(Json::new);
        String detail = problem.has("detail") ? problem.text("detail") : describeStatus();
        if (TEMPORARY.contains(status)) {
            throw new Unavailable(problem.has("detail") ? detail : "status " + status,
                    problem.text("outcome").equals("not-applied") || status == 429);
        }
        throw switch (status) {
            case 401 -> new Failure("authentication failed; --token-file or KADMOS_TOKEN must hold a valid token"
                    + (problem.has("check") ? ": " + problem.text("detail") : ""));
            case 404 -> new Failure(problem.text("type").endsWith("not-found") ? Failure.NOT_FOUND : Failure.FAILED,
                    detail);
            case 412 -> new Failure(Failure.CONDITION_FAILED, detail);
            default -> new Failure(detail);
        };
    }

    /** Explains an error that does not come from a node. */
    private String describeStatus() {
        return "the response has status " + status + "; " + switch (status) {
            case 413 -> "a proxy at " + url + " must allow larger request bodies (client_max_body_size in nginx)";
            case 301, 302, 303, 307, 308 -> url + " redirects to " + header("Location")
                    + ", but --url must be the final address";
            case 403, 408, 500, 507 -> "it comes from a proxy or another server at " + url + ", so see its log";
            default -> url + " must be the client port of a Kadmos node";
        };
    }

    /** Like {@link #successful}, but requires a header of a node, because any web server can respond with 200. */
    Response confirmedBy(String header) throws IOException {
        if (successful().header(header) == null) {
            throw foreign("has no header " + header);
        }
        return this;
    }

    /** The JSON object of a successful response. */
    Json json() throws IOException {
        return parse(new String(successful().body.readNBytes(MAX_JSON_BYTES), StandardCharsets.UTF_8));
    }

    /** Like {@link #json}, but requires one of these members, because a missing member reads as "nothing wrong". */
    Json jsonWith(String... members) throws IOException {
        Json json = json();
        if (Stream.of(members).noneMatch(json::has)) {
            throw foreign("has no member " + String.join(" or ", members));
        }
        return json;
    }

    private Failure foreign(String evidence) {
        return new Failure("the response " + evidence + "; " + url + " must be the client port of a Kadmos node");
    }

    /** Parses a line of the body. */
    Json parse(String text) {
        return Json.parse(text).orElseThrow(() -> foreign("is not JSON"));
    }

    /** The lines of a successful response of this media type. */
    BufferedReader lines(String type) throws IOException {
        if (!String.valueOf(successful().header("Content-Type")).startsWith(type)) {
            throw foreign("is not " + type);
        }
        return new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8));
    }

    @Override
    public void close() throws IOException {
        body.close();
    }

    /** A node or proxy has reported a temporary failure. */
    static final class Unavailable extends IOException {

        private static final long serialVersionUID = 1;

        private final boolean isNotApplied;

        Unavailable(String message, boolean isNotApplied) {
            super(message);
            this.isNotApplied = isNotApplied;
        }

        /** Whether the request certainly had no effect. */
        boolean isNotApplied() {
            return isNotApplied;
        }
    }
}
