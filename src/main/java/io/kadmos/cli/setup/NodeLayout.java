package io.kadmos.cli.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What {@code kadmos init} was told about all nodes. The cluster's directory keeps each value in a file, for the nodes
 * and certificates that are made later.
 *
 * @param extraNames further names in every certificate, such as that of a load balancer
 */
record NodeLayout(List<String> extraNames, String configDirectory, String dataDirectory) {

    static final NodeLayout DEFAULT = new NodeLayout(List.of(), "/etc/kadmos", "/var/lib/kadmos");

    private static final String NAMES = "cluster.extra-names";
    private static final String CONFIG = "cluster.config-dir";
    private static final String DATA = "cluster.data-dir";

    /** A directory of version 0.5.0 has none of the files. */
    static NodeLayout read(Path cluster) throws IOException {
        return new NodeLayout(
                Stream.of(read(cluster, NAMES, "").split("[\\s,]+")).filter(name -> !name.isEmpty()).toList(),
                read(cluster, CONFIG, DEFAULT.configDirectory), read(cluster, DATA, DEFAULT.dataDirectory));
    }

    private static String read(Path cluster, String name, String absent) throws IOException {
        return Files.exists(cluster.resolve(name)) ? ClusterFiles.read(cluster.resolve(name)) : absent;
    }

    /** The contents of the files by their names. */
    Map<String, String> files() {
        return Map.of(NAMES, String.join("\n", extraNames), CONFIG, configDirectory, DATA, dataDirectory);
    }

    /** Appends the names that the cluster's directory lacks. */
    void saveNames(Path cluster) throws IOException {
        List<String> saved = read(cluster).extraNames;
        for (String name : extraNames.stream().filter(each -> !saved.contains(each)).toList()) {
            ClusterFiles.append(cluster.resolve(NAMES), "\n" + name + "\n");
        }
    }

    NodeLayout with(List<String> furtherNames, @Nullable String config, @Nullable String data) {
        return new NodeLayout(Stream.concat(extraNames.stream(), furtherNames.stream()).distinct().toList(),
                config == null ? configDirectory : config, data == null ? dataDirectory : data);
    }

    /** The names in the certificate of a node. */
    List<String> namesOf(String host) {
        return Stream.concat(Stream.of(host), extraNames.stream()).toList();
    }
}
