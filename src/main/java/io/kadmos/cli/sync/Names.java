package io.kadmos.cli.sync;

import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Converts the names of a side to folders and paths. The conversion goes through URIs, which makes names UTF-8 in every
 * locale, also in that of a cron job.
 */
final class Names {

    private Names() {}

    /** The names of the folders above a name, without their final slashes, and outermost first. */
    static Stream<String> foldersAbove(String name) {
        return Stream.iterate(name.indexOf('/'), slash -> slash >= 0, slash -> name.indexOf('/', slash + 1))
                .map(slash -> name.substring(0, slash));
    }

    static Path pathOf(Path root, String name) {
        return Path.of(URI.create(root.toUri().toString().replaceFirst("/?$", "/")
                + URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20").replace("%2F", "/")));
    }

    /** The innermost existing folder above an absolute path. */
    static Path nearestFolder(Path path) {
        Path folder = parent(path);
        return Files.isDirectory(folder) ? folder : nearestFolder(folder);
    }

    static Path parent(Path path) {
        return Objects.requireNonNull(path.getParent());
    }
}
