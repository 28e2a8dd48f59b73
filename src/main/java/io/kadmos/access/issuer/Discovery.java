package io.kadmos.access.issuer;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemContent;
import org.springframework.boot.ssl.pem.PemSslStore;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;

import io.kadmos.format.Json;

/**
 * Finds an issuer's signing keys by OpenID Connect Discovery. It follows no redirect and sends no credentials. One
 * thread at a time.
 */
public final class Discovery implements KeySource {

    /** Where an issuer describes itself. */
    public static final String PATH = "/.well-known/openid-configuration";
    /** A node with little CPU may need more than ten seconds for its first TLS connection. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int MAX_BYTES = 1 << 20;

    private final String url;
    private final @Nullable Supplier<String> certificates;

    /** Trusts the supplied PEM certificates, or without them those of the system. */
    public Discovery(String url, @Nullable Supplier<String> certificates) {
        this.url = url;
        this.certificates = certificates;
    }

    @Override
    public Published fetch() throws IOException {
        HttpClient.Builder builder = HttpClient.newBuilder();
        if (certificates != null) {
            builder.sslContext(SslBundle.of(new PemSslStoreBundle(null, PemSslStore.of(
                    PemContent.of(certificates.get()).getCertificates(), null))).createSslContext());
        }
        HttpClient client = builder.build();
        try {
            String document = get(client, url.replaceFirst("/$", "") + PATH);
            if (!member(document, "issuer").equals(url)) {
                throw new IOException("url must be exactly the issuer's own name, " + member(document, "issuer"));
            }
            return new Published(url, get(client, member(document, "jwks_uri")));
        } finally {
            client.shutdownNow();
        }
    }

    /**
     * A text member of a discovery document.
     *
     * @throws IOException if it is missing
     */
    public static String member(String document, String name) throws IOException {
        return Json.parse(document).filter(json -> json.isText(name)).map(json -> json.text(name))
                .orElseThrow(() -> new IOException("the discovery document must be JSON with the member " + name));
    }

    private static String get(HttpClient client, String address) throws IOException {
        if (!address.startsWith("https://")) {
            throw new IOException("signing keys must be served over HTTPS, not at " + address);
        }
        try {
            HttpResponse<String> response = client.sendAsync(HttpRequest.newBuilder(URI.create(address)).build(),
                    BodyHandlers.limiting(BodyHandlers.ofString(), MAX_BYTES))
                    .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
            if (response.statusCode() != HttpURLConnection.HTTP_OK) {
                throw new IOException(address + " returned " + response.statusCode());
            }
            return response.body();
        } catch (CompletionException e) {
            boolean isUnreachable = e.getCause() instanceof SocketException || e.getCause() instanceof TimeoutException;
            throw new IOException(address + " cannot be read: " + e.getCause() + (isUnreachable
                    ? "; behind a proxy, set the Java options -Dhttps.proxyHost and -Dhttps.proxyPort"
                    : ""), e);
        }
    }
}
