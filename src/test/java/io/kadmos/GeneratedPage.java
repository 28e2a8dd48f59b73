package io.kadmos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Keeps a page of the manual that is generated from the code up to date. */
public final class GeneratedPage {
    private GeneratedPage() {}

    /**
     * Fails if the page does not have the expected text. With {@code -Ddocs.update=true}, rewrites the page first. Call
     * this method from the test class itself, because the failure message names the caller as the test to run.
     */
    public static void check(Path page, String expected) {
        String test = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE).getCallerClass()
                .getSimpleName();
        try {
            if (Boolean.getBoolean("docs.update")) {
                Files.createDirectories(page.toAbsolutePath().getParent());
                Files.writeString(page, expected);
            }
            // Git may check the page out with CRLF line endings.
            String actual = Files.exists(page) ? Files.readString(page).replace("\r\n", "\n") : "";
            assertThat(actual)
                    .as("%s is stale; regenerate it with: ./mvnw test -Dtest=%s -Ddocs.update=true", page, test)
                    .isEqualTo(expected);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
