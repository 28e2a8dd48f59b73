package io.kadmos.config.settings;

import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.channel.Keyring;

/**
 * The source of the cluster keys: a fixed secret or a reloadable keyring directory. A single node with neither
 * generates its own secret.
 */
public final class KeyringSource {

    private final Keyring keyring;
    private final @Nullable ReloadableFile<KeyringFiles, Keyring> directory;

    private KeyringSource(Keyring keyring, @Nullable ReloadableFile<KeyringFiles, Keyring> directory) {
        this.keyring = keyring;
        this.directory = directory;
    }

    /**
     * Returns the source that the settings select.
     *
     * @param ownSecret supplies this node's own secret, generating it on first use
     * @throws SettingException if the keyring directory is invalid
     */
    public static KeyringSource of(KadmosSettings.Cluster cluster, boolean insecure, Supplier<String> ownSecret) {
        if (cluster.keyringDir() != null) {
            Path path = Path.of(cluster.keyringDir());
            ReloadableFile<KeyringFiles, Keyring> directory = ReloadableFile.read("kadmos.cluster.keyring-dir=" + path,
                    () -> KeyringFiles.read(path), KeyringFiles::keyring);
            return new KeyringSource(directory.first(), directory);
        }
        String secret = cluster.secret();
        if (secret != null) {
            SettingWarnings.checkSecret("kadmos.cluster.secret", secret);
            return new KeyringSource(Keyring.of(secret), null);
        }
        return new KeyringSource(insecure ? Keyring.insecure(cluster.name()) : Keyring.of(ownSecret.get()), null);
    }

    /** The keyring at startup. */
    public Keyring keyring() {
        return keyring;
    }

    /** Calls the consumer for every later change, on the timer's thread; never for a secret. */
    public void follow(ReloadTimer timer, Consumer<Keyring> changed) {
        if (directory != null) {
            timer.watch(directory, changed);
        }
    }
}
