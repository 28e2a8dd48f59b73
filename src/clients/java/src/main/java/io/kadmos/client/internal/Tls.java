package io.kadmos.client.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** The PEM files with which the client verifies nodes and identifies itself. Each is optional. */
public record Tls(@Nullable Path caFile, @Nullable Path certFile, @Nullable Path keyFile) {

    private static final char[] NO_PASSWORD = {};
    private static final Map<String, String> SIGNATURES = Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA",
            "EdDSA", "EdDSA");

    /** A context for plain HTTP. Unlike the default one, it does not load the system's certificates. */
    public static SSLContext unused() {
        return context(new KeyManager[0], new TrustManager[0]);
    }

    /** Whether one of the URLs needs a context. */
    public static boolean isUsedBy(List<String> urls) {
        return urls.stream().anyMatch(url -> url.matches("(?i)https:.*"));
    }

    /** Whether no file is given. */
    public boolean isEmpty() {
        return caFile == null && certFile == null && keyFile == null;
    }

    /**
     * Loads the files.
     *
     * @throws ClientFailure if one is missing or invalid
     */
    public SSLContext context() {
        try {
            return context(keyManagers(), trustManagers());
        } catch (GeneralSecurityException | IOException e) {
            throw new ClientFailure("cannot set up TLS: " + ClientFailure.describe(e));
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

    /**
     * Java would load any key, and fail in the handshake.
     *
     * @throws ClientFailure if it is not the certificate's
     */
    void requireMatchingKey() {
        if (certFile == null || keyFile == null) {
            return;
        }
        PublicKey publicKey = Pem.certificates(certFile).get(0).getPublicKey();
        String algorithm = SIGNATURES.get(publicKey.getAlgorithm());
        if (algorithm == null) {
            return;
        }
        String requirement = keyFile + " must contain the private key of " + certFile;
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(Pem.privateKey(keyFile, publicKey));
            signature.update(publicKey.getEncoded());
            byte[] signed = signature.sign();
            signature.initVerify(publicKey);
            signature.update(publicKey.getEncoded());
            if (!signature.verify(signed)) {
                throw new ClientFailure(requirement);
            }
        } catch (GeneralSecurityException e) {
            throw new ClientFailure(requirement, e);
        }
    }

    private KeyManager[] keyManagers() throws GeneralSecurityException, IOException {
        if (certFile == null && keyFile == null) {
            return new KeyManager[0];
        }
        if (certFile == null || keyFile == null) {
            throw ClientFailure.invalid(certFile == null
                    ? "the private key " + keyFile + " must be given together with its certificate (KADMOS_CERT_FILE)"
                    : "the certificate " + certFile + " must be given together with its private key (KADMOS_KEY_FILE)");
        }
        KeyStore store = emptyStore();
        List<Certificate> chain = Pem.certificates(certFile);
        store.setKeyEntry("client", Pem.privateKey(keyFile, chain.get(0).getPublicKey()), NO_PASSWORD,
                chain.toArray(Certificate[]::new));
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, NO_PASSWORD);
        return factory.getKeyManagers();
    }

    private TrustManager[] trustManagers() throws GeneralSecurityException, IOException {
        KeyStore store = null;
        if (caFile != null) {
            store = emptyStore();
            for (Certificate certificate : Pem.certificates(caFile)) {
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
}
