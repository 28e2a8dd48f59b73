package io.kadmos.cli;

import static io.kadmos.cli.ExportServer.END;
import static io.kadmos.cli.ExportServer.KEY;
import static io.kadmos.cli.ExportServer.START;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups on standard output and input, and in the formats that other programs in a pipe give them. */
final class BackupPipeTest {

    @AutoClose
    private final ExportServer node = new ExportServer();

    BackupPipeTest() throws IOException {}

    @Test
    void writesOnlyTheBackupToStandardOutput() {
        String export = START.replaceFirst("}", ",\"access\":{\"revoked\":[\"ab\"]}}") + END;
        node.prepare(export);
        node.prepare(export);
        Invocation text = Invocation.of(node.environment(), "backup", "-");
        assertThat(text.succeeded()).isEqualTo(export);
        assertThat(text.err()).contains("Wrote 1 key to standard output");
        Invocation json = Invocation.of(node.environment(), "backup", "-", "--json");
        assertThat(json.succeeded()).isEqualTo(export);
        assertThat(json.err()).contains("\"keys\":1");
    }

    @Test
    void startsAgainOnlyBeforeItsFirstByte() {
        node.prepare("{\"kadmos\"");
        node.prepare(START);
        node.prepare(START + END);
        Invocation backup = Invocation.of(node.environment(), "backup", "-");
        assertThat(backup.exitCode()).isOne();
        assertThat(backup.out()).isEqualTo(START);
        assertThat(backup.err()).contains("retrying", "cannot start again");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"keys\":1,\"consistent\":true,\"missing\":1}\n", "{\"keys\":1,\"consistent\":false}\n",
            "{\"keys\":2,\"consistent\":true}\n", END + KEY})
    void withholdsTheLastLineAfterAFailure(String end) {
        node.prepare(START + end);
        Invocation backup = Invocation.of(node.environment(), "backup", "-", "--consistent");
        assertThat(backup.exitCode()).isOne();
        assertThat(backup.out()).isEqualTo(START);
        assertThat(restore(backup.bytes()).err()).contains("incomplete", "nothing was written");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 30_000})
    void restoresStandardInputOnlyIfAllOfItIsIntact(int keys) throws IOException {
        String start = CliTest.HEADER + KEY.repeat(keys);
        assertThat(restore(start.getBytes(UTF_8)).err()).contains("standard input", "nothing was written");
        assertThat(node.imports).isEmpty();

        byte[] backup = (start + "{\"keys\":" + keys + "}\n").getBytes(UTF_8);
        for (byte[] input : new byte[][]{backup, gzip(backup)}) {
            node.imports.clear();
            assertThat(restore(input).succeeded()).startsWith("Restored");
            assertThat(node.imports.stream().flatMap(String::lines).filter(KEY.strip()::equals)).hasSize(keys);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"28b52ffd0458", "fd377a585a00", "425a6839", "504b03041400", "8c0d04090302", "85018c03",
            "2d2d2d2d2d424547494e20504750", "6167652d656e6372797074696f6e2e6f72672f7631", "53616c7465645f5f01"})
    void rejectsOtherCompressionAndEncryption(String start, @TempDir Path directory) throws IOException {
        Path file = Files.write(directory.resolve("backup"), HexFormat.of().parseHex(start + "00".repeat(20)));
        Invocation restore = Invocation.of(node.environment(), "restore", file.toString());
        assertThat(restore.exitCode()).isOne();
        assertThat(restore.err()).contains("must be plain or gzip", "nothing was written");
    }

    @Test
    void rejectsATarArchiveWithAndWithoutGzip() throws IOException {
        byte[] tar = ("backup" + "\0".repeat(251) + "ustar  " + "\0".repeat(248) + START + END).getBytes(UTF_8);
        assertThat(restore(tar).err()).contains("must be plain or gzip");
        assertThat(restore(gzip(tar)).err()).contains("must be plain or gzip");
        assertThat(restore(gzip("text".getBytes(UTF_8))).err()).contains("a line must be a JSON object");
        assertThat(restore(new byte[]{0x1f, (byte) 0x8b, 8}).err()).contains("nothing was written");
    }

    private Invocation restore(byte[] input) {
        return Invocation.of(node.environment(), input, false, "restore", "-");
    }

    private static byte[] gzip(byte[] plain) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(plain);
        }
        return bytes.toByteArray();
    }
}
