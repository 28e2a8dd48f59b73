package io.kadmos;

import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.training.TrainingCluster;

/**
 * Runs a {@link TrainingCluster} and exits. Started with {@code -XX:AOTCacheOutput}, it makes the JVM save the classes
 * that a node loads and the profiles of its hot methods. Users run this class by name.
 */
public final class Training {

    private static final Logger LOG = LoggerFactory.getLogger(Training.class);

    private Training() {}

    /** Exits with status 0 if every request succeeded. */
    public static void main(String[] arguments) {
        try {
            TrainingCluster.run(Kadmos::main);
            System.exit(0);
        } catch (IOException | InterruptedException | RuntimeException e) { // the nodes would keep the JVM running
            LOG.error("cannot train the AOT cache", e);
            System.exit(1);
        }
    }
}
