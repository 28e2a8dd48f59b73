package io.kadmos.config.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.LogLines;
import io.kadmos.access.AccessTokens;
import io.kadmos.dht.channel.Keyring;

/** Tests token and secret files in the forms in which editors and shells save them. */
@Isolated("it reads the log")
final class OperatorFilesTest {

    private static final String SECRET = "sixteen characters";
    private static final String MARK = "\uFEFF";
    private static final String TOKENS = """

            # für Läden
            tokens:

              - name: shop
                sha256: "%s"
                rules: [{prefix: carts/, allow: [read]}]

            """.formatted("0".repeat(64)).replace("\n", "\r\n");

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"UTF-8, false", "UTF-8, true", "UTF-16LE, true", "UTF-16BE, true"})
    void readsTokensAndPrimaryInEveryUnambiguousEncoding(Charset charset, boolean hasMark) throws IOException {
        String mark = hasMark ? MARK : "";
        assertThat(tokens(write("tokens", mark + TOKENS, charset)).count()).isEqualTo(1);

        write("primary", mark + "\r\nmain\r\n\r\n", charset);
        write("main.key", SECRET, StandardCharsets.UTF_8);
        assertThat(warningsAbout(null, SECRET)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"windows-1252", "UTF-16LE"})
    void rejectsAnyOtherEncoding(Charset charset) throws IOException {
        Path file = write("tokens", charset.name().startsWith("UTF") ? "tokens: []" : TOKENS, charset);
        assertThatThrownBy(() -> tokens(file)).hasMessageContaining("must be UTF-8");

        write("primary", "main", StandardCharsets.UTF_16LE);
        assertThatThrownBy(() -> KeyringFiles.read(directory)).hasMessageContainingAll("primary", "UTF-16");
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, false", "UTF-16LE, true", "UTF-16BE, true"})
    void ignoresLineEndsInAKeyFile(Charset charset, boolean hasMark) throws IOException {
        write("primary", "main", StandardCharsets.UTF_8);
        write("main.key", (hasMark ? MARK : "") + "\r\n" + SECRET + "\r\n\r\n", charset);
        assertThat(warningsAbout(null, SECRET)).isEmpty();
    }

    @Test
    void keepsAByteOrderMarkInAKeyFileAndWarns() throws IOException {
        write("primary", "main", StandardCharsets.UTF_8);
        write("main.key", MARK + SECRET + "\n", StandardCharsets.UTF_8);
        assertThat(warningsAbout(null, MARK + SECRET)).singleElement().asString()
                .contains("main.key begins or ends with").doesNotContain("sixteen");
    }

    @Test
    void keepsTheKeyOfAUtf16FileWithoutAByteOrderMark() throws IOException {
        write("primary", "main", StandardCharsets.UTF_8);
        write("main.key", SECRET, StandardCharsets.UTF_16LE);
        assertThat(warningsAbout(null, String.join("\0", SECRET.split("")) + "\0")).hasSize(1);
    }

    @Test
    void namesTheKeyFileThatIsTooShort() throws IOException {
        write("primary", "main", StandardCharsets.UTF_8);
        write("main.key", "short", StandardCharsets.UTF_8);
        assertThatThrownBy(() -> KeyringFiles.read(directory).keyring()).hasMessageContaining("main.key");
    }

    @ParameterizedTest
    @ValueSource(strings = {SECRET + "\n", SECRET + "\r\n", SECRET + " ", "\t" + SECRET, MARK + SECRET,
            SECRET + "\u00A0", "\uFFFD\uFFFD\uFFFD" + SECRET})
    void keepsInvisibleCharactersInASecretAndWarns(String secret) {
        assertThat(warningsAbout(secret, secret)).singleElement().asString()
                .contains("kadmos.cluster.secret begins or ends with").doesNotContain("sixteen");
    }

    /** Loads the secret, or else the keyring directory, and checks that the key is that of the expected text. */
    private List<String> warningsAbout(@Nullable String secret, String expected) {
        var cluster = new KadmosSettings.Cluster("kadmos", List.of(), secret,
                secret == null ? directory.toString() : null);
        return LogLines.warnings("io.kadmos.Kadmos", () -> assertThat(KeyringSource.of(cluster, false, () -> "")
                .keyring()).hasToString(Keyring.of(expected).toString()));
    }

    private static AccessTokens tokens(Path file) {
        return AccessTokens.parse(SettingFiles.text(file, 1 << 20));
    }

    private Path write(String name, String text, Charset charset) throws IOException {
        return Files.writeString(directory.resolve(name), text, charset);
    }
}
