package io.kadmos.config.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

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
    @CsvSource(delimiter = '|', value = {"windows-1252 | is not valid UTF-8 in line 2", "UTF-16LE | UTF-16"})
    void namesAnyOtherEncoding(Charset charset, String cause) throws IOException {
        Path file = write("tokens", charset.name().startsWith("UTF") ? "tokens: []" : TOKENS, charset);
        assertThatThrownBy(() -> tokens(file)).hasMessageContaining(cause);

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
                .contains("main.key begins with 0xEF 0xBB 0xBF (byte order mark)").doesNotContain("sixteen");
    }

    @Test
    void namesTheKeyFileThatIsTooShort() throws IOException {
        write("primary", "main", StandardCharsets.UTF_8);
        write("main.key", "short", StandardCharsets.UTF_8);
        assertThatThrownBy(() -> KeyringFiles.read(directory).keyring()).hasMessageContaining("main.key");
    }

    static Stream<Arguments> invisibleCharacters() {
        return Stream.of(Arguments.of(SECRET + "\n", "ends with 0x0A (line feed)"),
                Arguments.of(SECRET + "\r\n", "ends with 0x0D (carriage return), 0x0A (line feed)"),
                Arguments.of(SECRET + " ", "ends with 0x20 (space)"),
                Arguments.of("\t" + SECRET, "begins with 0x09 (tab)"),
                Arguments.of(MARK + SECRET, "begins with 0xEF 0xBB 0xBF (byte order mark)"),
                Arguments.of(SECRET + "\u00A0", "ends with 0xC2 0xA0"),
                Arguments.of("\uFFFD\uFFFD\uFFFD" + SECRET, "could not decode"));
    }

    @ParameterizedTest
    @MethodSource("invisibleCharacters")
    void keepsInvisibleCharactersInASecretAndWarns(String secret, String warning) {
        assertThat(warningsAbout(secret, secret)).singleElement().asString()
                .contains("kadmos.cluster.secret", warning).doesNotContain("sixteen");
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
