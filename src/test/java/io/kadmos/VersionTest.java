package io.kadmos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import tools.jackson.core.json.PackageVersion;

import io.kadmos.config.startup.CommandLine;

final class VersionTest {

    @Test
    void isTheSameInThePomTheChartTheImageTheClientsAndTheProgram() throws IOException {
        String version = find("pom.xml", "<artifactId>kadmos</artifactId>\\s*<version>(.+)</version>");

        assertThat(version).matches("\\d+\\.\\d+\\.\\d+");
        assertThat(CommandLine.read(List.of("--version"), Set.of()))
                .isEqualTo(new CommandLine.Print("Kadmos " + version + "\n"));
        assertThat(find("charts/kadmos/Chart.yaml", "(?m)^version: (.+)")).isEqualTo(version);
        assertThat(find("charts/kadmos/Chart.yaml", "(?m)^appVersion: (.+)")).isEqualTo(version);
        assertThat(find("charts/kadmos/README.md", "docker build -t kadmos:(\\S+)")).isEqualTo(version);
        assertThat(find("charts/kadmos/README.md", "docker tag \\S+ \\S+:(\\S+)")).isEqualTo(version);
        assertThat(find("src/clients/java/pom.xml", "<version>(.+)</version>")).isEqualTo(version);
        assertThat(find("src/clients/java/README.md", "kadmos-client:([\\d.]+)")).isEqualTo(version);
        assertThat(find("src/clients/javascript/README.md", "kadmos-client-(.+)\\.tgz")).isEqualTo(version);
        assertThat(find("src/clients/python/pyproject.toml", "(?m)^version = \"(.+)\"")).isEqualTo(version);
        assertThat(find("src/clients/javascript/package.json", "\"version\": \"(.+)\"")).isEqualTo(version);
        assertThat(find("Dockerfile", "(?m)^ARG VERSION=(.+)")).isEqualTo(version);
        assertThat(find("Dockerfile", "image\\.version=\"(.+)\"")).isEqualTo("$VERSION");
    }

    @Test
    void theJavaClientDependsOnTheJacksonVersionThatItIsTestedWith() throws IOException {
        assertThat(find("src/clients/java/pom.xml", "jackson-core</artifactId>\\s*<version>(.+)</version>"))
                .isEqualTo(PackageVersion.VERSION.toString());
    }

    private static String find(String file, String pattern) throws IOException {
        return Pattern.compile(pattern).matcher(Files.readString(Path.of(file))).results().findFirst()
                .orElseThrow(() -> new AssertionError(file + " has no " + pattern)).group(1);
    }
}
