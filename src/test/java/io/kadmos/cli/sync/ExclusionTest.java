package io.kadmos.cli.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.cli.sync.DirectoryScan.Role;
import io.kadmos.testing.Script;

/** Compares random patterns with {@code git check-ignore}, for the names of keys and for the scan of a directory. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
final class ExclusionTest {

    private static final List<String> FOLDERS = List.of("", "a/", "b1/", "a/a/", "a/b1/", "a/b1/l/", "-/");
    private static final List<String> FILES = List.of("b", "ab", "a.l", "1", "]", "a b", "b ", "*", "^", "&", "\\");
    private static final List<String> TOKENS = List.of("a", "a", "b", "l", "1", ".", " ", "\\ ", "/", "/", "/", "*",
            "*",
            "**", "/**/", "***", "?", "\\*", "\\\\", "]", "[ab]", "[^l]", "[!a]", "[^/]", "[/]", "[a-c]", "[+-9]",
            "[]]",
            "[!]]", "[a-]", "[-a]", "[a^]", "[a&&b]", "[\\]1]", "[\\\\]", "[[a]", "[[:digit:]]", "[![:alpha:]-]",
            "[[:punct:][:space:]]");

    @TempDir
    private Path directory;

    @Test
    void excludesTheSameNamesAsGitOnBothSides() throws Exception {
        Path tree = directory.toRealPath().resolve("tree");
        List<String> names = FOLDERS.stream().flatMap(folder -> FILES.stream().map(folder::concat)).toList();
        for (String name : names) {
            Files.createDirectories(tree.resolve(name).getParent());
            Files.createFile(tree.resolve(name));
        }
        List<String> patterns = new ArrayList<>(List.of("*[^l]", "a/**.l", "a/**", "a/**/", "**/l/", "b ", "/*/"));
        patterns.addAll(draw(new Random(1)).limit(1_500).toList());
        Files.write(directory.resolve("patterns"), patterns);
        Files.writeString(directory.resolve("names"), String.join("\0", names) + "\0");
        List<String> byGit = Script.start(directory, Map.of("GIT_CONFIG_GLOBAL", "/dev/null"), """
                git init -q --bare git
                while IFS= read -r pattern; do
                  printf '%s\\n' "$pattern" > git/info/exclude
                  git -C tree --git-dir=../git --work-tree=. check-ignore -z --stdin < names || [ $? = 1 ]
                  echo
                done < patterns
                """).succeed().lines().toList();

        for (int i = 0; i < patterns.size(); i++) {
            Set<String> kept = new TreeSet<>(names);
            Stream.of(byGit.get(i).split("\0")).forEach(kept::remove);
            Exclusion exclusion = new Exclusion(List.of(patterns.get(i)));
            assertThat(new TreeSet<>(names.stream().filter(exclusion.negate()).toList())).as(patterns.get(i))
                    .isEqualTo(kept)
                    .isEqualTo(DirectoryScan.of(tree, exclusion, Role.SOURCE).state().items().keySet());
        }
        assertThat(byGit.stream().filter(line -> !line.isEmpty())).hasSizeGreaterThan(300);
    }

    /** Leaves out {@code ./}, which git lacks, and {@code a**}, for which git departs from its manual. */
    private static Stream<String> draw(Random random) {
        return Stream
                .generate(() -> random.ints(random.nextInt(1, 5), 0, TOKENS.size()).mapToObj(TOKENS::get)
                        .collect(Collectors.joining()))
                .filter(pattern -> !pattern.matches("\\./.*|[^*?\\[\\\\]*[^*?\\[\\\\/]\\*\\*.*"));
    }
}
