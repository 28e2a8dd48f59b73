package io.kadmos.suite.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.springframework.core.io.ClassPathResource;

/** Checks the accessibility of a page with axe-core. */
final class Axe {

    /** Runs the default rules, and the optional rule that the name of a control must contain its visible text. */
    private static final String VIOLATIONS = """
            async () => {
              const rules = { 'label-content-name-mismatch': { enabled: true } };
              const { violations } = await axe.run({ rules, resultTypes: ['violations'] });
              return violations.flatMap(({ id, nodes }) => nodes.map(at => `${id}: ${at.html} ${at.failureSummary}`));
            }""";

    private Axe() {}

    /** Asserts that the page violates no rule in its present state. */
    static void assertAccessible(Page page, String name) {
        if ("undefined".equals(page.evaluate("typeof axe"))) {
            page.evaluate("() => {" + script() + "\n}"); // the content security policy would block a script element
        }
        assertThat((List<?>) page.evaluate(VIOLATIONS)).as(name).isEmpty();
    }

    private static String script() {
        try {
            return new ClassPathResource("axe.min.js").getContentAsString(StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
