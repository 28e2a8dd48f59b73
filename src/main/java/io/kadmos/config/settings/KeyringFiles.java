package io.kadmos.config.settings;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

import io.kadmos.dht.channel.Keyring;

/**
 * The content of a keyring directory: a file {@code <name>.key} with the secret of each key, and a file {@code primary}
 * that names the key that encrypts. Surrounding white space and other files are ignored.
 */
record KeyringFiles(SortedMap<String, String> secrets, String primary) {

    private static final String SUFFIX = ".key";
    /** Far more than any secret needs. */
    private static final int MAX_FILE_BYTES = 4096;

    /**
     * Reads a directory.
     *
     * @throws IllegalArgumentException with the reason in one line
     */
    static KeyringFiles read(Path directory) {
        SortedMap<String, String> secrets = new TreeMap<>();
        try (DirectoryStream<Path> keys = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
            for (Path each : keys) {
                if (secrets.size() == Keyring.MAX_KEYS) {
                    throw new IllegalArgumentException("the directory must have at most " + Keyring.MAX_KEYS + " keys");
                }
                String file = each.getFileName().toString();
                secrets.put(file.substring(0, file.length() - SUFFIX.length()),
                        SettingFiles.secret(each, MAX_FILE_BYTES).strip());
            }
        } catch (IOException e) {
            throw new IllegalArgumentException(directory + " cannot be read: " + e.getClass().getSimpleName(), e);
        }
        return new KeyringFiles(secrets, SettingFiles.text(directory.resolve("primary"), MAX_FILE_BYTES).strip());
    }

    /**
     * Builds the keyring.
     *
     * @throws IllegalArgumentException with a one-line reason if the files are invalid
     */
    Keyring keyring() {
        String primarySecret = secrets.get(primary);
        if (primarySecret == null) {
            throw new IllegalArgumentException("the file primary must name one of " + secrets.keySet()
                    .stream().sorted().toList() + ", without " + SUFFIX);
        }
        secrets.forEach((name, secret) -> {
            if (secret.length() < Keyring.MIN_SECRET_LENGTH) {
                throw new IllegalArgumentException(name + SUFFIX + " must have at least " + Keyring.MIN_SECRET_LENGTH
                        + " characters");
            }
            SettingWarnings.checkSecret("the keyring file " + name + SUFFIX, secret);
        });
        List<String> others = secrets.entrySet().stream().filter(each -> !each.getKey().equals(primary))
                .map(Map.Entry::getValue).toList();
        return Keyring.of(primarySecret, others);
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return "KeyringFiles[" + secrets.keySet() + ", " + primary + "]";
    }
}
