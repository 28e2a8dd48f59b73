package io.kadmos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Keeps the guide short enough to be read whole. The guide is the two READMEs and the pages directly in docs. */
final class GuideLengthTest {

    private static final int MAX_WORDS = 22_000;
    /** A word as {@code wc -w} counts it. */
    private static final Pattern WORD = Pattern.compile("\\S+");

    @Test
    void theGuideStaysWithinItsWordLimit() throws IOException {
        long words = words(Path.of("README.md")) + words(Path.of("charts/kadmos/README.md"));
        try (DirectoryStream<Path> pages = Files.newDirectoryStream(Path.of("docs"), "*.md")) {
            for (Path page : pages) {
                words += words(page);
            }
        }
        assertThat(words).as("words in the guide; move edge cases to docs/reference").isLessThanOrEqualTo(MAX_WORDS);
    }

    private static long words(Path page) throws IOException {
        return WORD.matcher(Files.readString(page)).results().count();
    }
}
