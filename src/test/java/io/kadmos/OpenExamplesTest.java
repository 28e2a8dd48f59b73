package io.kadmos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A web page reaches a node without tokens by DNS rebinding, unless the node limits its hosts. */
final class OpenExamplesTest {

    @Test
    void everyExampleOfAnOpenContainerLimitsItsHosts() throws IOException {
        List<String> examples = new ArrayList<>();
        try (Stream<Path> manual = Files.walk(Path.of("docs"))) {
            for (Path file : Stream.concat(manual.filter(each -> each.toString().endsWith(".md")),
                    Stream.of("README.md", "Dockerfile", "docker-compose.yml").map(Path::of)).toList()) {
                Stream.of(Files.readString(file).split("\n\n"))
                        .filter(paragraph -> paragraph.matches("(?s).*KADMOS_HTTP_AUTH_MODE\\W+none.*"))
                        .forEach(examples::add);
            }
        }
        assertThat(examples).isNotEmpty().allSatisfy(each -> assertThat(each).contains("KADMOS_HTTP_ALLOWEDHOSTS"));
    }
}
