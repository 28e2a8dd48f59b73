package io.kadmos.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReleasedFilesTest {

    @Test
    void ordersVersionsByTheirNumbers(@TempDir Path directory) throws IOException {
        List<Path> charts = new ArrayList<>();
        for (String version : List.of("0.1.0", "0.9.0", "0.10.0", "1.0.0")) {
            charts.add(Files.createFile(directory.resolve("kadmos-" + version + ".tgz")));
        }
        assertThat(ReleasedFiles.oldestFirst(directory)).isEqualTo(charts);
    }
}
