package io.kadmos.http.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The files that this node reloads while it runs. Thread-safe; never blocks. */
@FunctionalInterface
public interface ReloadedFiles {

    View view();

    /**
     * The hashes are of the content in force, and should be the same on all nodes.
     *
     * @param tokensHash null without tokens
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record View(String node, @Nullable String tokensHash, String keyringHash, List<State> files) {}

    /**
     * The file of one setting.
     *
     * @param error why its present content is not in force; null if it is
     * @param warnings about the content that is in force
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record State(String setting, String value, @Nullable String error, List<String> warnings) {}
}
