package io.kadmos.http.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.http.RunningGateway;

/** A node that cannot open the file of a value. A loop of links stands for a permission, which would not stop root. */
@Tag("long")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "symbolic links need a privilege")
final class InaccessibleValueIT {

    @Test
    void theErrorNamesTheFileAndADiscardKeepsIt(@TempDir Path directory) throws IOException {
        String[] settings = {"--kadmos.storage.engine=rocksdb", "--kadmos.node.data-dir=" + directory,
                "--kadmos.node.name=alone", "--kadmos.storage.high-watermark=100%"};
        String value = "x".repeat(300_000);
        try (RunningGateway node = RunningGateway.start(settings)) {
            assertThat(node.put("/kv/large", value).statusCode()).isEqualTo(201);
        }
        Path file;
        try (Stream<Path> files = Files.list(directory.resolve("db/values"))) {
            file = files.findFirst().orElseThrow();
        }
        Path intact = Files.move(file, directory.resolve("intact"));
        Files.createSymbolicLink(file, file);

        try (RunningGateway node = RunningGateway.start(settings)) {
            String problem = node.get("/kv/large").body();
            String cluster = JsonMapper.shared().readTree(node.get("/cluster").body()).at("/cluster/id").asString();
            assertThat(node.send("POST", "/cluster/damaged?confirm=" + cluster, "{\"keys\":[\"large\"]}",
                    "Content-Type: application/json").body()).contains("\"undecided\":[\"large\"]");
            assertThat(List.of(problem, node.put("/kv/large", "other").body())).allSatisfy(each -> assertThat(each)
                    .contains("503", "alone", file.toString()).doesNotContain("discard"));
            assertThat(node.get("/kv/?values=true").statusCode()).isEqualTo(200);

            Files.move(intact, file, StandardCopyOption.REPLACE_EXISTING);
            assertThat(node.get("/kv/large").body()).isEqualTo(value);
        }
    }
}
