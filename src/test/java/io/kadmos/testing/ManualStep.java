package io.kadmos.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Shell commands from an {@code sh} block of the manual, with the output that the comment lines after them show.
 *
 * @param expected whole lines that the output must contain in this order; {@code …} matches any text within a line
 */
public record ManualStep(String commands, List<String> expected) {

    private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```sh\\R(.*?)\\R *```$");
    private static final Pattern STEP = Pattern.compile("(?m)((?:^[^#\\n].*\\n)+)((?:^# .*\\n)*)");

    /** All steps of a page except Maven commands, because the build that runs this test has made the jar. */
    public static List<ManualStep> of(String page) throws IOException {
        return in(Files.readString(Path.of(page)));
    }

    /** The steps in a part of a page. */
    public static List<ManualStep> in(String markdown) {
        List<ManualStep> steps = new ArrayList<>();
        for (MatchResult block : BLOCK.matcher(markdown).results().toList()) {
            STEP.matcher(block.group(1).stripIndent() + "\n").results()
                    .map(step -> new ManualStep(step.group(1),
                            step.group(2).lines().map(line -> line.substring("# ".length())).toList()))
                    .filter(step -> !step.commands().startsWith("./mvnw ")).forEach(steps::add);
        }
        return steps;
    }

    /** Whether the command runs until it is interrupted. */
    boolean isStream() {
        return commands.startsWith("curl -N ");
    }

    boolean matches(String output) {
        int found = 0;
        for (String line : output.lines().toList()) {
            if (found < expected.size() && line.strip().matches(regex(expected.get(found)))) {
                found++;
            }
        }
        return found == expected.size();
    }

    private static String regex(String line) {
        return Arrays.stream(line.split("…", -1)).map(Pattern::quote).collect(Collectors.joining(".*"));
    }
}
