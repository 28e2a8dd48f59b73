package io.kadmos.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.testing.JavaCommand;
import io.kadmos.testing.ProcessNode;

/** Tests which files the packaged jar contains and omits. */
final class JarIT {

    private static final long MAX_BYTES = 140_000_000;
    private static final Path JAR = ProcessNode.jar();

    @TempDir
    private Path directory;

    @Test
    void hasTheNativeLibraryForServersAndLaptops() throws Exception {
        assertThat(Files.size(JAR)).isLessThan(MAX_BYTES);
        try (JarFile jar = new JarFile(JAR.toFile())) {
            assertThat(jar.stream().map(ZipEntry::getName)).contains("librocksdbjni-linux64.so",
                    "librocksdbjni-linux64-musl.so", "librocksdbjni-linux-aarch64.so",
                    "librocksdbjni-linux-aarch64-musl.so", "librocksdbjni-osx-arm64.jnilib",
                    "librocksdbjni-osx-x86_64.jnilib", "librocksdbjni-win64.dll");
        }
    }

    @Test
    void listsWhatItIsMadeOf() throws Exception {
        try (JarFile jar = new JarFile(JAR.toFile());
                InputStream in = jar.getInputStream(jar.getEntry("META-INF/sbom/application.cdx.json"))) {
            JsonNode sbom = new JsonMapper().readTree(in);

            assertThat(sbom.get("bomFormat").asString()).isEqualTo("CycloneDX");
            assertThat(sbom.at("/metadata/component/name").asString()).isEqualTo("kadmos");
            assertThat(sbom.get("components").values()).allSatisfy(each -> {
                assertThat(each.get("purl").asString()).startsWith("pkg:maven/");
                assertThat(each.get("licenses")).as("%s", each.get("purl")).isNotEmpty();
            }).extracting(each -> each.get("name").asString())
                    .contains("rocksdbjni", "vertx-core", "tomcat-embed-core", "swagger-ui")
                    .doesNotContain("archunit");
        }
    }

    @Test
    void hasTheNoticesOfEmbeddedCode() throws Exception {
        try (JarFile jar = new JarFile(JAR.toFile());
                InputStream in = jar.getInputStream(jar.getEntry("META-INF/THIRD-PARTY-NOTICES.txt"))) {
            assertThat(in).asString(StandardCharsets.UTF_8).contains("RocksDB", "Zstandard", "LZ4", "Snappy", "bzip2",
                    "BoringSSL", "Protocol Buffers");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
            "-kadmos.node.data-dir=x | invalid argument \"-kadmos.node.data-dir=x\": it must be written as --kadmos.",
            "--server.prot=8081      | unknown setting server.prot; did you mean server.port?",
            "--server.port=99999 | invalid value \"99999\" for server.port: must be between -1 and 65535"})
    void rejectsInvalidArgumentsBeforeItMakesAnything(String argument, String line) throws Exception {
        Run run = run(argument);

        assertThat(run.code()).isEqualTo(1);
        assertThat(run.output().strip()).contains("Kadmos does not start: " + line).hasLineCount(1);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void printsItsSettings() throws Exception {
        Run run = run("--help");

        assertThat(run.code()).isZero();
        assertThat(run.output()).contains("--kadmos.node.data-dir=./data\n", "--server.port=8080\n");
        assertThat(directory).isEmptyDirectory();
    }

    private record Run(int code, String output) {}

    private Run run(String argument) throws IOException, InterruptedException {
        Process process = JavaCommand.tool("java")
                .with("-XX:TieredStopAtLevel=1", "--sun-misc-unsafe-memory-access=allow").packagedJar().with(argument)
                .builder()
                .directory(directory.toFile()).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Run(process.waitFor(), output);
    }
}
