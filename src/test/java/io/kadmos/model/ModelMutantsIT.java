package io.kadmos.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.simulation.mutants.MutantLoader;

/** Tests the model itself: it must find each of the {@link Mutations}, with the right rule. */
@Tag("long")
@Tag("search")
final class ModelMutantsIT {

    /** Tried after the known seed, whose meaning changes with the generator. */
    private static final int SEEDS = Integer.getInteger("model.seeds", 300);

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
    void findsAMutant(String method, long seed, String rule) throws ReflectiveOperationException {
        ClassLoader mutated = MutantLoader.replacing("io.kadmos." + method, Mutations.class);
        ClassLoader usual = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(mutated);
        try {
            assertThat((String) mutated.loadClass(Mutations.class.getName())
                    .getMethod("firstViolation", long.class, int.class).invoke(null, seed, SEEDS)).contains(rule);
        } finally {
            Thread.currentThread().setContextClassLoader(usual);
        }
    }
}
