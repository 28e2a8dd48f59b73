package io.kadmos.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Arrays;
import java.util.Base64;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PemTest {

    /** The older formats are the end of PKCS #8, without its header of this length. */
    @ParameterizedTest
    @CsvSource({"RSA,2048,PRIVATE KEY,0", "RSA,2048,RSA PRIVATE KEY,26", "EC,256,PRIVATE KEY,0",
            "EC,256,EC PRIVATE KEY,28", "Ed25519,255,PRIVATE KEY,0"})
    void readsAPrivateKeyOnlyIfItIsUnencrypted(String algorithm, int bits, String label, int header,
            @TempDir Path directory) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        KeyPair pair = generator.generateKeyPair();
        byte[] encoded = pair.getPrivate().getEncoded();
        String text = "a comment\n-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(label,
                Base64.getMimeEncoder().encodeToString(Arrays.copyOfRange(encoded, header, encoded.length)), label);
        Path file = Files.writeString(directory.resolve("key"), text);
        assertThat(Pem.privateKey(file, pair.getPublic())).isEqualTo(pair.getPrivate());

        Files.writeString(file, text.replace(label, "ENCRYPTED PRIVATE KEY"));
        assertThatThrownBy(() -> Pem.privateKey(file, pair.getPublic()))
                .hasMessageContaining("must contain an unencrypted private key");
    }
}
