package io.kadmos.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.client.internal.Response;
import io.kadmos.format.Json;

/**
 * What {@code kadmos status} reports about the files that nodes reload. Each node has its own files, so every URL is
 * checked.
 *
 * @param problems tokens files that are not in force, because they ignore revocations
 */
record FileProblems(List<String> problems, List<String> warnings) {

    private static final String TOKENS = "kadmos.http.auth.tokens-file";

    static FileProblems of(Nodes nodes) {
        FileProblems found = new FileProblems(new ArrayList<>(), new ArrayList<>());
        nodes.sendOnceToEach(new Request("GET", "/cluster/files"), found::add,
                (url, reason) -> found.warnings.add("cannot check the files of " + url + ": " + reason));
        return new FileProblems(found.problems, found.warnings.stream().distinct().toList());
    }

    /** Versions before 0.5.0 respond with 404. */
    private FileProblems add(Response response) throws IOException {
        if (response.status() != 404) {
            response.jsonWith("files").list("files", Json.class).forEach(file -> add(response.url(), file));
        }
        return this;
    }

    private void add(String url, Json file) {
        String name = file.text("setting") + "=" + file.text("value");
        if (file.has("error") && file.text("setting").equals(TOKENS)) {
            problems.add(Terminal.escape("the tokens file of " + url + " is not in force, so that node ignores"
                    + " revocations. Correct " + file.text("value") + ": " + file.text("error")));
        } else if (file.has("error")) {
            warnings.add(Terminal.escape(name + " is not in force on " + url + ": " + file.text("error")));
        }
        file.list("warnings", String.class).forEach(each -> warnings.add(Terminal.escape(name + ": " + each)));
    }
}
