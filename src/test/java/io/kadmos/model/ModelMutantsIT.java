package io.kadmos.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.simulation.mutants.MutantLoader;

/** Tests the model itself: it must find each of the {@link Mutations}, with the right rule. */
@Tag("long")
@Tag("search")
final class ModelMutantsIT {

    /** Tried after the known seed, whose meaning changes with the generator. */
    private static final String SEEDS = System.getProperty("model.seeds", "1000");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            service.value.FolderMarker#parse           | 0 | x
            service.CopyService$Transfer#overwrites    | 0 | x
            service.api.WriteOptions#ifUnchanged       | 0 | x
            dht.record.Marks#hasCacheExpiry            | 0 | x
            service.policy.Policy#limitBytes           | 0 | x
            service.store.LargeValues#isMissingChunk   | 0 | x
            service.api.Requester#permission           | 0 | x
            service.policy.Policy$History#maxBytes     | 0 | x
            dht.register.Written#replicas              | 0 | x
            """)
    void findsAMutant(String method, String seed, String rule, @TempDir Path classes) throws Exception {
        MutantLoader.write("io.kadmos." + method, Mutations.class, classes);
        Process search = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1", "-Xmx2g", "--enable-native-access=ALL-UNNAMED", "-cp",
                classes + File.pathSeparator + System.getProperty("java.class.path"), Mutations.class.getName(), seed,
                SEEDS).redirectErrorStream(true).start();
        assertThat(search.inputReader().lines().toList()).anyMatch(line -> line.endsWith("breaks the rule: " + rule));
    }
}
