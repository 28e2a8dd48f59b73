package io.kadmos.platform.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

import io.kadmos.dht.storage.StorageException;

/**
 * The secret that a node generates if none is configured, so that it accepts no unauthenticated peer: 256 random bits
 * in a file with mode 0600. The file is created atomically with that mode. Every failure is a one-line
 * {@link StorageException} that omits the secret. Blocks; not for the event loop.
 */
public final class OwnSecret {

    static final String FILE = "peer-secret";

    private static final int BYTES = 32;
    private static final Pattern TEXT = Pattern.compile("[0-9a-f]{" + 2 * BYTES + "}");
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rw-------");

    private OwnSecret() {}

    /** Returns the secret in a directory, first generating and durably storing it if there is none. */
    public static String of(Path directory, RandomGenerator random) {
        Path file = directory.resolve(FILE);
        try {
            Files.createDirectories(directory);
            if (!Files.exists(file)) {
                write(directory, draw(random));
            }
            return read(file);
        } catch (IOException e) {
            throw new StorageException("the generated cluster secret in " + file.toAbsolutePath().normalize()
                    + " cannot be used: " + e.getClass().getSimpleName() + ": " + e.getMessage());
        }
    }

    /** Whether a directory has a secret. */
    public static boolean isStored(Path directory) {
        return Files.exists(directory.resolve(FILE));
    }

    /** Generates a secret without storing it. */
    public static String draw(RandomGenerator random) {
        byte[] secret = new byte[BYTES];
        random.nextBytes(secret);
        return HexFormat.of().formatHex(secret);
    }

    private static String read(Path file) throws IOException {
        if (PrivateFiles.isPosix(file) && !OWNER_ONLY.containsAll(Files.getPosixFilePermissions(file))) {
            Files.setPosixFilePermissions(file, OWNER_ONLY);
        }
        String text = Files.size(file) > 4 * BYTES ? "" : Files.readString(file, StandardCharsets.ISO_8859_1).strip();
        if (!TEXT.matcher(text).matches()) {
            throw new StorageException("the generated cluster secret in " + file.toAbsolutePath().normalize()
                    + " is corrupt: remove the file, and the node generates a new secret");
        }
        return text;
    }

    private static void write(Path directory, String secret) throws IOException {
        FileAttribute<?>[] mode = PrivateFiles.isPosix(directory)
                ? new FileAttribute<?>[]{PosixFilePermissions.asFileAttribute(OWNER_ONLY)}
                : new FileAttribute<?>[0];
        Directories.replace(directory.resolve(FILE), secret + "\n", mode);
    }
}
