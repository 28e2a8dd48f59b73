package io.kadmos.cli;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Set;

import org.jspecify.annotations.Nullable;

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
        String detail = problem.has("detail")
                ? problem.text("detail")
                : "the response has status " + status + "; " + url + " must be the client port of a Kadmos node";
        if (TEMPORARY.contains(status)) {
            throw new Unavailable(problem.has("detail") ? detail : "status " + status,
                    problem.text("outcome").equals("not-applied") || status == 429);
        }
        throw switch (status) {
            case 401 -> new Failure("authentication failed; --token-file or KADMOS_TOKEN must hold a valid token");
            case 404 -> new Failure(problem.text("type").endsWith("not-found") ? Failure.NOT_FOUND : Failure.FAILED,
                    detail);
            case 412 -> new Failure(Failure.CONDITION_FAILED, detail);
            default -> new Failure(detail);
        };
    }

    /** The JSON object of a successful response. */
    Json json() throws IOException {
        return parse(new String(successful().body.readNBytes(MAX_JSON_BYTES), StandardCharsets.UTF_8));
    }

    /** Parses a line of the body. */
    Json parse(String text) {
        return Json.parse(text).orElseThrow(
                () -> new Failure("the response is not JSON; " + url + " must be the client port of a Kadmos node"));
    }

    /** The lines of a successful response. */
    BufferedReader lines() throws IOException {
        return new BufferedReader(new InputStreamReader(successful().body, StandardCharsets.UTF_8));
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
