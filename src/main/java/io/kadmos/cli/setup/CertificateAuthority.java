package io.kadmos.cli.setup;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.kadmos.cli.common.TemporaryFile;

/** A private certificate authority in one file, which issues the TLS certificates of nodes with Java's keytool. */
public record CertificateAuthority(Path file) {

    /** Browsers reject certificates that last much longer. */
    static final Duration NODE_VALIDITY = Duration.ofDays(730);
    private static final Duration OWN_VALIDITY = Duration.ofDays(7_300);
    /** PKCS #12 needs a password. The file's permissions protect the key. */
    private static final String PASSWORD = "kadmos";
    private static final String OWN = "ca";
    private static final String NODE = "node";

    /** Creates the authority in a private directory. */
    public static CertificateAuthority create(Path file) throws IOException {
        String name = "CN=Kadmos CA " + HexFormat.of().toHexDigits(new SecureRandom().nextInt());
        generate(file, OWN, name, OWN_VALIDITY, List.of("-ext", "bc:c=ca:true,pathlen:0", "-ext", "ku:c=keyCertSign"));
        return new CertificateAuthority(file);
    }

    /** The certificate that clients must trust, as PEM. */
    public String certificate() throws IOException {
        try {
            return pem("CERTIFICATE", load(file).getCertificate(OWN).getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** A new certificate for the hosts and for loopback, followed by its private key, as PEM. */
    public String issue(List<String> hosts) throws IOException {
        String names = Stream.concat(hosts.stream(), Stream.of("localhost", "127.0.0.1")).distinct()
                .map(host -> (host.matches("[0-9.]+") ? "ip:" : "dns:") + host).collect(Collectors.joining(","));
        try (TemporaryFile copy = new TemporaryFile(Files.createTempFile(file.getParent(), "issuing", ".p12"))) {
            Files.write(copy.path(), Files.readAllBytes(file));
            generate(copy.path(), NODE, "CN=Kadmos node", NODE_VALIDITY, List.of("-signer", OWN, "-ext", "san=" + names,
                    "-ext", "eku=serverAuth", "-ext", "ku:c=digitalSignature"));
            KeyStore store = load(copy.path());
            return pem("CERTIFICATE", store.getCertificate(NODE).getEncoded())
                    + pem("PRIVATE KEY", store.getKey(NODE, PASSWORD.toCharArray()).getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** The certificate begins a day early, in case a client's clock is behind. */
    private static void generate(Path store, String alias, String name, Duration validity, List<String> options)
            throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-J-XX:TieredStopAtLevel=1",
                "-genkeypair", "-keystore", store.toString(), "-storetype", "PKCS12", "-storepass", PASSWORD, "-alias",
                alias, "-dname", name, "-keyalg", "EC", "-groupname", "secp256r1", "-startdate", "-1d", "-validity",
                Long.toString(validity.toDays() + 1)));
        command.addAll(options);
        Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
        keytool.getOutputStream().close();
        String output = new String(keytool.getInputStream().readAllBytes(), Charset.defaultCharset());
        if (keytool.onExit().join().exitValue() != 0) {
            throw new IOException("keytool failed: " + output.strip());
        }
    }

    private static KeyStore load(Path file) throws IOException, GeneralSecurityException {
        return KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
    }

    private static String pem(String type, byte[] bytes) {
        return "-----BEGIN " + type + "-----\n" + Base64.getMimeEncoder(64, new byte[]{'\n'}).encodeToString(bytes)
                + "\n-----END " + type + "-----\n";
    }
}
