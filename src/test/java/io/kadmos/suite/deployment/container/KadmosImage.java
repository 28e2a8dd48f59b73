package io.kadmos.suite.deployment.container;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * Builds the image from this working copy as users do, with Docker's default builder. The image has the name used in
 * the Compose file, so one build serves all tests. {@code -Dpackaged.image=…} skips the build.
 */
final class KadmosImage {

    private static final String NAME = "kadmos";
    /** The files get the modes of a clone with umask 027, which must not reach the image. */
    private static final String BUILD = "tar -c --mode=g-w,o= --anchored --exclude-from=.dockerignore .mvn *"
            + " | docker build --tag " + NAME + " -";

    private KadmosImage() {}

    /** Builds the image and returns its name. Builds run one at a time, and take seconds if nothing has changed. */
    static synchronized String build() throws IOException, InterruptedException {
        String given = System.getProperty("packaged.image");
        if (given != null) {
            return given;
        }
        Process build = new ProcessBuilder("bash", "-o", "pipefail", "-c", BUILD).redirectErrorStream(true).start();
        String output = new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (build.waitFor() != 0) {
            throw new AssertionError("the image cannot be built:\n" + output);
        }
        return NAME;
    }
}
