package io.kadmos.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.simulation.mutants.MutantLoader;
import io.kadmos.testing.JavaCommand;

/** Tests the model itself: it must find each of the {@link Mutations}, with a rule that begins as listed. */
@Tag("long")
@Tag("search")
@Timeout(value = 2, unit = TimeUnit.HOURS)
final class ModelMutantsIT {

    /** Tried after the known seed, whose meaning changes with the generator. */
    private static final String SEEDS = System.getProperty("model.seeds", "1000");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            service.value.FolderMarker#parse         | 3     | a value expires only as its writer or the present policy
            service.CopyService$Transfer#overwrites  | 3     | Overwrite: F replaces nothing
            service.api.WriteOptions#ifUnchanged     | 249   | a move deletes only what it has copied
            dht.record.Marks#hasCacheExpiry          | 2     | a value expires only as its writer or the present policy
            service.policy.Policy#limitBytes         | 112   | locks stay within their allowance
            service.store.LargeValues#isMissingChunk | 36143 | a client that may write or delete a key can
            service.api.Requester#permission         | 2084  | a write needs its permission until it is committed
            service.policy.Policy$History#maxBytes   | 79    | a history shrinks to its size
            dht.register.Written#hasChanged          | 18    | only changes are logged as applied
            service.policy.TransactionReview#review  | 1     | a value expires only as its writer or the present policy
            platform.MemoryDisk#snapshot             | 252   | a consistent backup has the keys of one moment
            service.value.Lease#isOn                 | 66    | a lease ends with its lock
            service.api.WriteOptions#keepsExpiry     | 5     | a value expires only as its writer or the present policy
            service.api.Content#contentEncoding      | 0     | a value has the content type and encoding of its writer
            service.KeyValueService#readListed       | 0     | each listed value has an audit line
            http.common.RequestHeaders#wellFormedIdempotencyKey | 0 | a re
            dht.register.transaction.Transaction$Comparison#holds | 36 | a guard holds exactly while its lease lasts
            """)
    void findsAMutant(String method, String seed, String rule, @TempDir Path classes) throws Exception {
        MutantLoader.write("io.kadmos." + method, Mutations.class, classes);
        Process search = JavaCommand.withoutCache().with("-Xmx2g", "-cp",
                classes + File.pathSeparator + System.getProperty("java.class.path"), Mutations.class.getName(), seed,
                SEEDS).builder().redirectErrorStream(true).start();
        assertThat(search.inputReader().lines().toList()).anyMatch(line -> line.contains("breaks the rule: " + rule));
    }
}
