package io.kadmos.demo;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.kadmos.config.settings.SettingException;
import io.kadmos.platform.files.Directories;

/**
 * What a demo remembers between starts, in the file {@code demo.properties} of its directory.
 *
 * @param initialNodes the number of nodes that bootstrap the cluster
 */
record DemoFile(String cluster, int initialNodes, int zones) {

    private static final String NAME = "demo.properties";
    private static final Pattern CONTENT = Pattern
            .compile("cluster=([\\w-]+)\\s+initial-nodes=([0-9]{1,2})\\s+zones=([0-9]{1,2})\\s*");

    /**
     * Empty if the directory has no such file.
     *
     * @throws SettingException if the file is invalid
     */
    static Optional<DemoFile> read(Path directory) {
        Path file = directory.resolve(NAME);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            Matcher content = CONTENT.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
            if (content.matches()) {
                DemoFile found = new DemoFile(content.group(1), Integer.parseInt(content.group(2)),
                        Integer.parseInt(content.group(3)));
                if (found.initialNodes >= DemoOptions.GATEWAYS && found.initialNodes <= DemoOptions.MAX_NODES
                        && found.zones <= DemoOptions.MAX_ZONES) {
                    return Optional.of(found);
                }
            }
        } catch (IOException e) {
            throw new SettingException("cannot read " + file + ": " + e);
        }
        throw new SettingException(file + " is corrupt: it must have the lines cluster=NAME, initial-nodes=5 and"
                + " zones=0, with the cluster name from node-1/identity");
    }

    /** Replaces the file atomically and durably. */
    void write(Path directory) {
        try {
            Directories.replace(directory.resolve(NAME),
                    "cluster=" + cluster + "\ninitial-nodes=" + initialNodes + "\nzones=" + zones + "\n");
        } catch (IOException e) {
            throw new SettingException("cannot write " + directory.resolve(NAME) + ": " + e);
        }
    }
}
