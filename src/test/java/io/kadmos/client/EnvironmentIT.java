package io.kadmos.client;

import static io.kadmos.client.ClientScenario.HOUR;
import static io.kadmos.client.ClientScenario.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.http.RunningGateway;
import io.kadmos.http.TestAuthority;
import io.kadmos.http.TokenFile;

/** A client that the variables of the command line configure. */
@Tag("long")
@Timeout(180)
final class EnvironmentIT {

    @Test
    void usesTheTokenAndTheCertificatesAndFailsAtOnceWithoutTheAuthority(@TempDir Path directory) throws Exception {
        TestAuthority authority = TestAuthority.create(directory);
        TestAuthority.Signed signed = authority.sign("both");
        Path ca = Files.writeString(directory.resolve("ca.crt"), authority.pem());
        Path cert = Files.writeString(directory.resolve("tls.crt"), signed.certificatePem());
        Path key = Files.writeString(directory.resolve("tls.key"), signed.keyPem());
        TokenFile tokens = new TokenFile(directory.resolve("tokens.yaml"));
        tokens.write("");
        try (RunningGateway node = RunningGateway.start("--server.ssl.certificate=file:" + cert,
                "--server.ssl.certificate-private-key=file:" + key, "--server.ssl.trust-certificate=file:" + ca,
                "--server.ssl.client-auth=need", "--kadmos.http.auth.mode=token",
                "--kadmos.http.auth.tokens-file=" + tokens.path())) {
            Map<String, String> variables = new HashMap<>(Map.of("KADMOS_TOKEN", "the-token-of-admin\n",
                    "KADMOS_URL", " https://localhost:" + node.port("local.server.port") + "/,",
                    "KADMOS_CA_FILE", ca.toString(), "KADMOS_CERT_FILE", cert.toString(), "KADMOS_KEY_FILE",
                    key.toString()));
            Path token = Files.writeString(directory.resolve("token"), "wrong");
            try (KadmosClient plain = KadmosClient.builderFrom(variables).build();
                    KadmosClient rotated = KadmosClient.builderFrom(variables).tokenFile(token).build()) {
                plain.put("k", "v");
                assertThat(failureOf(() -> rotated.get("k")).status()).isEqualTo(401);
                Files.writeString(token, "the-token-of-admin\r\n");
                assertThat(rotated.get("k")).isPresent();
            }

            variables.put("KADMOS_CA_FILE", "");
            try (KadmosClient client = KadmosClient.builderFrom(variables).retryFor(Duration.ofMinutes(9)).build()) {
                assertThat(failureOf(() -> client.mirror("k"))).hasMessageContaining("KADMOS_CA_FILE");
                assertThat(failureOf(() -> client.tryLock("k", HOUR, HOUR))).hasMessageContaining("KADMOS_CA_FILE")
                        .returns(false, KadmosException::isOutcomeUnknown);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"KADMOS_URL|,|KADMOS_URL must name", "KADMOS_URL|host:1|must have the form",
            "KADMOS_TOKEN|two words|KADMOS_TOKEN must contain", "KADMOS_CA_FILE|missing.crt|no such file",
            "KADMOS_CA_FILE|pom.xml|must contain a certificate", "KADMOS_CERT_FILE|tls.crt|KADMOS_KEY_FILE"})
    void rejectsAnInvalidVariable(String name, String value, String message) {
        Map<String, String> variables = new HashMap<>(Map.of("KADMOS_URL", "https://localhost"));
        variables.put(name, value);
        assertThatIllegalArgumentException().isThrownBy(() -> KadmosClient.builderFrom(variables))
                .withMessageContaining(message);
    }
}
