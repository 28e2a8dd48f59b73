package io.kadmos.client.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * The certificates in PEM files, which are renewed while a client runs. The context stays the same until a file
 * changes. It also stays while the files are unusable, as they are when only one has been replaced. A pipe is read only
 * once. Thread-safe.
 */
public final class TlsFiles implements Supplier<SSLContext> {

    /** How often unusable files are tried again if they have not changed. */
    private static final Duration RELOAD_INTERVAL = Duration.ofSeconds(10);

    private final Tls tls;
    private final Consumer<String> warnings;
    private final List<Path> watched;
    private List<String> versions;
    private SSLContext context;
    private Deadline reloadAt = Deadline.never();

    /**
     * Loads the files.
     *
     * @throws ClientFailure if one is missing or invalid
     */
    public TlsFiles(Tls tls, Consumer<String> warnings) {
        List<Path> files = Stream.of(tls.caFile(), tls.certFile(), tls.keyFile()).flatMap(Stream::ofNullable).toList();
        this.tls = tls;
        this.warnings = warnings;
        this.watched = files.stream().allMatch(TokenFile::isRereadable) ? files : List.of();
        this.versions = watched.stream().map(TlsFiles::versionOf).toList();
        this.context = tls.context();
    }

    @Override
    public synchronized SSLContext get() {
        List<String> current = watched.stream().map(TlsFiles::versionOf).toList();
        if (!current.equals(versions) || reloadAt.hasPassed()) {
            versions = current;
            try {
                tls.requireMatchingKey();
                context = tls.context();
                reloadAt = Deadline.never();
            } catch (ClientFailure e) {
                if (reloadAt.isNever()) {
                    warnings.accept("the client keeps its previous certificates: " + ClientFailure.describe(e));
                }
                reloadAt = Deadline.after(RELOAD_INTERVAL);
            }
        }
        return context;
    }

    private static String versionOf(Path file) {
        try {
            BasicFileAttributes state = Files.readAttributes(file, BasicFileAttributes.class);
            return state.fileKey() + " " + state.size() + " " + state.lastModifiedTime();
        } catch (IOException e) { // which loading reports
            return "";
        }
    }
}
