package io.kadmos.platform.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Java resolves a relative path against the name of the working directory, as the locale has decoded it. Without a
 * locale, as under cron, that name can be one of another directory, with question marks for the lost characters.
 */
public final class WorkingDirectory {

    private WorkingDirectory() {}

    /** Why a path would not be the intended one; empty if it can be used. */
    public static Optional<String> problemWith(Path path) {
        return path.isAbsolute() || isDecoded()
                ? Optional.empty()
                : Optional.of("the path \"" + path + "\" is relative, but the locale cannot represent the name of the"
                        + " working directory; the name must be UTF-8, and the locale too, as with LC_ALL=C.UTF-8");
    }

    private static boolean isDecoded() {
        try {
            return System.getProperty("user.dir").chars().noneMatch(each -> each == '?' || each == '\uFFFD')
                    || Files.isSameFile(Path.of("").toAbsolutePath(), Path.of("/proc/self/cwd"));
        } catch (IOException _) { // no directory has the decoded name
            return false;
        }
    }
}
