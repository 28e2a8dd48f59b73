package io.kadmos.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.function.Function;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.pem.PemContent;

import io.kadmos.client.internal.ClientFailure;

/** The PEM files with which the client verifies nodes and identifies itself. Each is optional. */
record Tls(@Nullable Path caFile, @Nullable Path certFile, @Nullable Path keyFile) {

    private static final char[] NO_PASSWORD = {};

    /** A context for plain HTTP. Unlike the default one, it does not load the system's certificates. */
    static SSLContext unused() {
        return context(new KeyManager[0], new TrustManager[0]);
    }

    /** Loads the files. @throws Failure if one is missing or invalid */
    SSLContext context() {
        try {
            return context(keyManagers(), trustManagers());
        } catch (GeneralSecurityException | IOException e) {
            throw new Failure("cannot set up TLS: " + ClientFailure.describe(e));
        }
    }

    private static SSLContext context(KeyManager[] keys, TrustManager[] trusted) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, trusted, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime has no TLS", e);
        }
    }

    private KeyManager[] keyManagers() throws GeneralSecurityException, IOException {
        if (certFile == null && keyFile == null) {
            return new KeyManager[0];
        }
        if (certFile == null || keyFile == null) {
            throw Failure.usage("--cert-file and --key-file must be given together");
        }
        KeyStore store = emptyStore();
        store.setKeyEntry("client", read(keyFile, "an unencrypted private key", PemContent::getPrivateKey), NO_PASSWORD,
                read(certFile, "a certificate", PemContent::getCertificates).toArray(Certificate[]::new));
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, NO_PASSWORD);
        return factory.getKeyManagers();
    }

    private TrustManager[] trustManagers() throws GeneralSecurityException, IOException {
        KeyStore store = null;
        if (caFile != null) {
            store = emptyStore();
            for (X509Certificate certificate : read(caFile, "a certificate", PemContent::getCertificates)) {
                store.setCertificateEntry("ca-" + store.size(), certificate);
            }
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, NO_PASSWORD);
        return store;
    }

    private static <T> T read(Path file, String expected, Function<PemContent, @Nullable T> parse) {
        try (var in = Files.newInputStream(file)) {
            T parsed = parse.apply(PemContent.load(in));
            if (parsed != null) {
                return parsed;
            }
        } catch (IOException e) {
            throw Failure.cannot("read " + file, e);
        } catch (IllegalStateException | IllegalArgumentException _) { // reported below
        }
        throw new Failure(file + " must contain " + expected + " in PEM format");
    }
}
