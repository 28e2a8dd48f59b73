package io.kadmos.process;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.kadmos.testing.ProcessCluster;

/** The data directories of three nodes of version 0.2.0, which {@code .ci/cluster-fixture} has written. */
final class ReleasedCluster {

    static final Path FIXTURE = Path.of("src/test/resources/released-cluster");
    static final List<String> NAMES = List.of("alice", "bob", "carol");

    private ReleasedCluster() {}

    /** Adds the three nodes with their directories to a cluster, without starting them. */
    static void unpack(ProcessCluster cluster) throws IOException {
        for (String name : NAMES) {
            ReleasedDataIT.unzip(FIXTURE.resolve(name + ".zip"),
                    cluster.addInitialMember(name, ProcessCluster.SECRET).data());
        }
    }
}
