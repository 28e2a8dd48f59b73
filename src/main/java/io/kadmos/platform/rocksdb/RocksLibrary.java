package io.kadmos.platform.rocksdb;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.storage.StorageException;
import io.kadmos.platform.files.PrivateFiles;

/**
 * Loads the native library of RocksDB. RocksDB's own loader unpacks a new copy into the temporary directory at every
 * start, which fails on a {@code noexec} mount and leaves the copy behind when the process is killed.
 *
 * <p>
 * This class keeps one copy in the data directory and reuses it while it equals the library in the jar. If the data
 * directory is unsuitable, the library is loaded from a temporary file that is deleted at once. Blocks.
 */
public final class RocksLibrary {

    private static final Logger LOG = LoggerFactory.getLogger(RocksLibrary.class);
    private static final String NAME = "rocksdb";
    /** The file name that {@link RocksDB#loadLibrary(List)} expects. */
    private static final String FILE = Environment.getJniLibraryFileName("rocksdbjni");
    private static final String DIRECTORY = "native";
    /** The library takes about 17 MB, which is worth saving on a smaller volume. */
    private static final long SMALL_VOLUME_BYTES = 1L << 30;
    private static final int CHUNK_BYTES = 64 << 10;

    /** Where the library may be unpacked. */
    private enum Location {
        DATA, TEMPORARY
    }

    private RocksLibrary() {}

    /**
     * Loads the library, unless this process has loaded it before.
     *
     * @param dataDirectory a data directory that this process has locked
     * @throws StorageException with every directory that was tried and the cause of its failure
     */
    public static synchronized void load(Path dataDirectory) {
        if (RocksDB.rocksdbVersion() != null) {
            return;
        }
        Optional<URL> bundled = bundled();
        if (bundled.isEmpty() || isProvidedByOperator()) {
            loadWithRocksDb();
            return;
        }
        List<String> failures = new ArrayList<>();
        for (Location each : locations(dataDirectory)) {
            Path parent = each == Location.DATA
                    ? dataDirectory.toAbsolutePath().normalize()
                    : Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath();
            try {
                switch (each) {
                    case DATA -> loadAndKeep(bundled.get(), parent);
                    case TEMPORARY -> loadAndDelete(bundled.get(), parent);
                }
                return;
            } catch (IOException | UnsatisfiedLinkError e) {
                failures.add(parent + " (" + e.getClass().getSimpleName() + ": " + e.getMessage() + ")");
            }
        }
        throw new StorageException("cannot load the native library of RocksDB from " + String.join(" or ", failures)
                + ": " + advice(failures));
    }

    /** What the operator must do about the failures to load the library. */
    static String advice(List<String> failures) {
        return failures.stream().anyMatch(failure -> failure.contains("libstdc++"))
                ? "the C++ standard library must be installed: the package libstdc++ on Alpine, or libstdc++6 on Debian"
                : "the data directory or the temporary directory must be writable and not mounted noexec;"
                        + " choose another temporary directory with java -Djava.io.tmpdir=DIRECTORY";
    }

    private static Optional<URL> bundled() {
        return Stream.of(Environment.getJniLibraryFileName(NAME), Environment.getFallbackJniLibraryFileName(NAME))
                .filter(Objects::nonNull).map(RocksDB.class.getClassLoader()::getResource).filter(Objects::nonNull)
                .findFirst();
    }

    /** Whether the operator uses one of RocksDB's own ways to provide the library or its directory. */
    private static boolean isProvidedByOperator() {
        return System.getenv("ROCKSDB_SHAREDLIB_DIR") != null
                || Stream.of(System.getProperty("java.library.path", "").split(File.pathSeparator, -1))
                        .anyMatch(directory -> Stream
                                .of(Environment.getSharedLibraryName(NAME), Environment.getJniLibraryName(NAME))
                                .anyMatch(name -> new File(directory, System.mapLibraryName(name)).isFile()));
    }

    private static void loadWithRocksDb() {
        try {
            RocksDB.loadLibrary();
        } catch (RuntimeException | UnsatisfiedLinkError e) { // RocksDB declares no exception of its own
            throw new StorageException("cannot load the native library of RocksDB on " + System.getProperty("os.name")
                    + " " + System.getProperty("os.arch") + ": " + e.getMessage() + "; a library for this platform"
                    + " must be in the jar or on java.library.path, or use kadmos.storage.engine=memory"
                    + (Environment.isWindows() ? "; on Windows for Arm, use a JDK for x64" : ""));
        }
    }

    private static List<Location> locations(Path dataDirectory) {
        return dataDirectory.toFile().getTotalSpace() < SMALL_VOLUME_BYTES
                ? List.of(Location.TEMPORARY, Location.DATA)
                : List.of(Location.DATA, Location.TEMPORARY);
    }

    private static void loadAndKeep(URL library, Path dataDirectory) throws IOException {
        if (PrivateFiles.isWorldWritable(dataDirectory)) {
            throw new IOException("any user could replace the library there");
        }
        Path directory = dataDirectory.resolve(DIRECTORY);
        PrivateFiles.makeDirectory(directory);
        try {
            unpackAndLoad(library, directory);
        } catch (IOException | UnsatisfiedLinkError e) {
            delete(directory);
            throw e;
        }
    }

    private static void loadAndDelete(URL library, Path temporaryDirectory) throws IOException {
        Path directory = Files.createTempDirectory(temporaryDirectory, "kadmos-");
        try {
            unpackAndLoad(library, directory);
        } finally {
            delete(directory);
        }
    }

    private static void unpackAndLoad(URL library, Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        if (!isCopyOf(library, file)) {
            try (InputStream in = library.openStream()) {
                Files.copy(in, file, StandardCopyOption.REPLACE_EXISTING);
            }
        }
        RocksDB.loadLibrary(List.of(directory.toString()));
    }

    /** Compares every byte: the file may be from another version, or a crash may have left it incomplete. */
    private static boolean isCopyOf(URL library, Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            return false;
        }
        try (InputStream expected = library.openStream(); InputStream found = Files.newInputStream(file)) {
            byte[] chunk;
            do {
                chunk = expected.readNBytes(CHUNK_BYTES);
                if (!Arrays.equals(chunk, found.readNBytes(CHUNK_BYTES))) {
                    return false;
                }
            } while (chunk.length > 0);
            return true;
        }
    }

    /** A loaded library stays mapped after its file is deleted. Windows refuses to delete it. */
    private static void delete(Path directory) {
        try {
            Files.deleteIfExists(directory.resolve(FILE));
            Files.delete(directory);
        } catch (IOException e) {
            LOG.info("cannot delete {}: {}", directory, e.toString());
        }
    }
}
