package io.kadmos.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.cli.common.Failure;
import io.kadmos.format.Json;
import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;

/** Imports files into one node, with a token that may use only the prefix {@code app/}. */
@Tag("long")
final class ImportIT {

    private static final TokenFile TOKENS = TokenFile.create();
    private static RunningGateway node;
    private static Map<String, String> environment;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start() {
        TOKENS.write(TokenFile.token("mover", "app/", "read, write"));
        node = RunningGateway.start("--kadmos.http.auth.mode=token", "--kadmos.http.request-deadline=9s",
                "--kadmos.http.auth.tokens-file=" + TOKENS.path(), "--kadmos.http.max-batch-operations=495");
        assertThat(node.put("/cluster/policies", "policies: [{prefix: app/once/, write-once: true},"
                + " {prefix: app/quota/, quota: 1MB}, {prefix: app/timed/, default-ttl: 1h}]", TokenFile.ADMIN)
                .statusCode()).isEqualTo(200);
        node.put("/kv/app/quota/first", "x", TokenFile.ADMIN);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> node.get("/cluster/usage", TokenFile.ADMIN).body().contains("\"keys\":1"));
        environment = Map.of("KADMOS_URL", "http://127.0.0.1:" + node.port("local.server.port"), "KADMOS_TOKEN",
                "the-token-of-mover");
    }

    @AfterAll
    static void stop() {
        node.close();
        TOKENS.delete();
    }

    private Invocation run(String content, String... options) throws IOException {
        return runEncoded(content, StandardCharsets.UTF_8, options);
    }

    private Invocation runEncoded(String content, Charset encoding, String... options) throws IOException {
        Path file = Files.writeString(directory.resolve("keys"), content, encoding);
        return Invocation.of(environment,
                Stream.concat(Stream.of("import", file.toString()), Stream.of(options)).toArray(String[]::new));
    }

    private static String line(String key, String text) {
        return new Json().put("put", key).put("text", text) + "\n";
    }

    private static HttpResponse<String> get(String key) {
        return node.get("/kv/" + key, TokenFile.ADMIN);
    }

    @Test
    void importsMoreThanABatchAndContinuesAfterAnInterruption() throws IOException {
        List<String> lines = IntStream.range(0, 1_012)
                .mapToObj(i -> line("app/many/" + i, i == 7 ? "x".repeat(1_100_000) : "é" + i)).toList();
        assertThat(run(String.join("", lines.subList(0, 10))).succeeded()).contains("Imported 10 keys");
        assertThat(run(String.join("", lines)).succeeded()).contains("Imported 1002 keys; 10 already had");
        assertThat(Invocation.of(environment, "list", "app/many/").succeeded().lines()).hasSize(1_012);
        assertThat(get("app/many/7").body()).hasSize(1_100_000);
        assertThat(get("app/many/1011").body()).isEqualTo("é1011");
    }

    @Test
    void namesEachKeyThatCannotBeStoredAndWritesNothingUnlessToldToSkip() throws IOException {
        node.put("/kv/app/taken", "old", TokenFile.ADMIN);
        node.put("/kv/app/once/taken", "old", TokenFile.ADMIN);
        List<String> valid = List.of("app/fine", "app/once/fine", "app/quota/fine");
        List<String> invalid = List.of("app/taken", "app/once/taken", "other/a", "app/../a");
        String file = Stream.concat(valid.stream(), invalid.stream()).map(key -> line(key, "new"))
                .collect(Collectors.joining()) + "{\"put\":\"app/ttl\",\"text\":\"\",\"ttl\":\"soon\"}";
        Invocation refused = run(file);
        assertThat(refused.exitCode()).isOne();
        assertThat(refused.err()).contains(invalid).contains("app/ttl", "nothing was written: 5 keys");
        assertThat(run(file, "--skip", "--overwrite", "--dry-run").succeeded()).contains("Would import");
        assertThat(valid).allMatch(key -> get(key).statusCode() == 404);

        assertThat(run(file, "--skip").succeeded()).contains("Imported 3 keys", "skipped 5");
        assertThat(get("app/taken").body()).isEqualTo("old");
        assertThat(run(file, "--skip", "--overwrite").succeeded()).contains("skipped 4");
        assertThat(get("app/taken").body() + get("app/once/taken").body()).isEqualTo("newold");
    }

    @Test
    void failsIfAKeyHasTwoValuesOrAQuotaFills() throws IOException {
        assertThat(run(line("app/twice", "1") + line("app/twice", "2")).err()).contains("app/twice", "incomplete");
        Invocation full = run(line("app/quota/a", "x".repeat(700_000)) + line("app/quota/b", "x".repeat(700_000)),
                "--skip");
        assertThat(full.exitCode()).isOne();
        assertThat(full.err()).contains("incomplete", "quota");
    }

    @Test
    void overwritesNoLockAndEndsWithTheLastLineOfAKey() throws IOException {
        node.send("LOCK", "/kv/app/leader?lease", "holder", TokenFile.ADMIN);
        node.put("/kv/app/last", "2", TokenFile.ADMIN);
        run(line("app/leader", "x") + line("app/last", "1") + line("app/last", "2"), "--overwrite", "--skip")
                .succeeded();
        assertThat(get("app/leader").body() + get("app/last").body()).isEqualTo("holder2");
    }

    @Test
    void warnsIfAKeyDoesNotExpireAsTheFileSays() throws IOException {
        assertThat(run(line("app/same", "a")).err()).doesNotContain("TTL");
        assertThat(run(line("app/timed/a", "a") + "{\"put\":\"app/same\",\"text\":\"a\",\"ttl\":\"1h\"}").err())
                .contains("2 keys expire");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void readsConsulsExportAsPowerShellSavesIt(String encoding) throws IOException {
        String file = "\uFEFF[\r\n\t{\"key\": \"app/" + encoding + "/é\", \"flags\": 42, \"value\": \"aGk=\"},\r\n"
                + "\t{\"key\": \"app/" + encoding + "/\", \"flags\": 0, \"value\": \"\"}\r\n]\r\n\r\n";
        assertThat(runEncoded(file, Charset.forName(encoding)).err()).contains("--drop-flags", "nothing was written");
        assertThat(runEncoded(file, Charset.forName(encoding), "--drop-flags").succeeded()).contains("Imported 2");
        assertThat(get("app/" + encoding + "/%C3%A9").body()).isEqualTo("hi");
    }

    @ParameterizedTest
    @ValueSource(strings = {"3304740253564472344", "16210313421097356768", "3304740253564472300"})
    void refusesConsulsLocksEvenWithoutTheirFlags(String flags) throws IOException {
        assertThat(run("[{\"key\":\"app/.lock\",\"flags\":" + flags + ",\"value\":\"\"}]", "--drop-flags").err())
                .contains("app/.lock", "would become permanent", "nothing was written");
    }

    private static String etcdKey(String key) {
        return new Json().put("key", Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8)))
                .put("mod_revision", 7).put("value", "aGk=").toString();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            array    | [ETCD]
            stream   | ETCD
            filtered | {"header":{},"kvs":[ETCD],"count":9}
            text     | [{"key":"app/text","mod_revision":1,"value":"aGk="},{"key":"app/t","mod_revision":1,"value":""}]
            null     | [{"key":"YXBwL251bGw=","value":"aGk=","lease":null,"mod_revision":1}]
            host     | [{"key":"app/host","mod_revision":3,"value":"aGk="}]
            pair     | [{"key":"app/pair","flags":0,"value":"aGk="}]
            recurse  | [{"Key":"app/recurse","Flags":0,"Value":"aGk="},{"Key":"app/r/","Flags":0,"Value":null}]
            """)
    void recognizesAFormatByItsFields(String name, String file) throws IOException {
        run(file.replace("ETCD", etcdKey("app/" + name))).succeeded();

        assertThat(get("app/" + name).body()).isEqualTo("hi");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"kvs":[{"key":"YXBwL2s=","value":"aGk=","lease":7}]} | --lease-ttl
            [{"key":"YXBwL2s=","value":"aGk=","lease":7,"mod_revision":1}] | --lease-ttl
            [{"key":"app/k","value":"5432","lease":0}]            | --format
            [{"Key":"app/k","Value":"5432"}]                      | --format
            [{"Key":"app/k","Value":"aGk=","Flags":0,"Session":"adf4238a"}] | session
            [{"key":"L2FwcC9r","value":"aGk="}]                   | --format
            [{"key":"app/k","value":"5432","version":1}]          | --format
            [{"key":"app/k","value":"5432","base64":false}]       | base64
            [{"key":"app/k","value":"YQ==","expiration_ttl":60}]  | expiration_ttl
            [{"key":"app/k","value":"YQ==","flags":0,"ttl":60}]   | "ttl"
            [{"key":"k","value":"aGk=","flags":0,"namespace":"team"}] | namespaces
            {"key":"YXBwL2s=","value":"aGk="}                     | etcdctl get -w json
            {"header":{},"count":5}                               | --count-only
            ["app/k"]                                             | consul kv export
            """)
    void saysWhatIsWrongWithAnExport(String file, String advice) throws IOException {
        assertThat(run(file).err()).contains(advice, "nothing was written").doesNotContain("no value");
    }

    @Test
    void acceptsTheFormsThatABatchAccepts() throws IOException {
        run("{\"put\":\"app/numeric\",\"value\":\"aGVs\\nbG8\",\"text\":null,\"ttl\":3600}").succeeded();
        assertThat(get("app/numeric").body()).isEqualTo("hello");
        assertThat(get("app/numeric").headers().firstValue("Kadmos-Expires-At")).isPresent();
    }

    @Test
    void aNamedFormatDropsNoFieldEither() throws IOException {
        assertThat(run("[{\"key\":\"app/k\",\"value\":\"5432\",\"base64\":false}]", "--format=consul").err())
                .contains("\"base64\"", "nothing was written");
    }

    /** The key is app/named/1 in Base64, as after {@code jq '.kvs | map({key, value})'}. */
    @Test
    void refusesAFileThatFitsSeveralFormatsUnlessItsFormatIsNamed() throws IOException {
        String file = "[{\"key\":\"YXBwL25hbWVkLzE=\",\"value\":\"aGk=\"}]";
        assertThat(run(file).err()).contains("--format", "nothing was written");
        assertThat(run(file, "--format=consul").err()).contains("Cannot store \"YXBw").doesNotContain("--format");
        assertThat(run(file.replace("\"value", "\"flags\":0,\"value")).err()).doesNotContain("--format");

        assertThat(run(file, "--format=etcd")).returns(0, Invocation::exitCode).returns("", Invocation::err);

        assertThat(get("app/named/1").body()).isEqualTo("hi");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            etcd   | app/f1 | {"key":"YXBwL2Yx","value":"aGk="}
            etcd   | app/f2 | {"kvs":[{"key":"YXBwL2Yy","value":"aGk="}],"count":1}
            consul | app/f3 | {"key":"app/f3","value":"aGk="}
            consul | app/f4 | [{"Key":"app/f4","Value":"aGk="}]
            batch  | app/f5 | {"put":"app/f5","text":"hi"}
            """)
    void readsAFileInTheNamedFormat(String format, String key, String file) throws IOException {
        assertThat(run(file, "--format=" + (format.equals("batch") ? "etcd" : "batch")).err())
                .containsPattern("nothing was written.*(must be a string|must not have the field)");
        assertThat(run(file, "--format=json").exitCode()).isEqualTo(Failure.USAGE);

        run(file, "--format=" + format).succeeded();

        assertThat(get(key).body()).isEqualTo("hi");
    }

    @Test
    void selectsKeysAndRemovesTheirPrefix() throws IOException {
        String file = etcdKey("/app/moved/a") + etcdKey("app/moved/a") + etcdKey("/app/stays");
        assertThat(run(file, "--dry-run").err()).contains("no policy can apply", "--strip-prefix /");
        assertThat(run(file, "--strip-prefix=/", "--overwrite").err()).contains("does not begin",
                "nothing was written");
        assertThat(run(file, "--prefix=app/stays").err()).contains("no key of the file");
        assertThat(run(file, "--prefix=").exitCode()).isEqualTo(Failure.USAGE);

        assertThat(run(file, "--prefix=/app/moved/", "--strip-prefix=/").err()).isEmpty();

        assertThat(get("app/moved/a").body()).isEqualTo("hi");
        assertThat(get("app/stays").statusCode()).isEqualTo(404);
    }

    @Test
    void aDryRunWarnsOfWhatOnlyAWriteWouldShow() throws IOException {
        node.put("/kv/app/once/dry", "old", TokenFile.ADMIN);
        String file = line("app/timed/dry", "a") + line("app/once/dry", "new") + line("app/dry", "a").repeat(2)
                + IntStream.range(0, 6)
                        .mapToObj(i -> line("app/quota/" + i, "x".repeat(200_000))).collect(Collectors.joining());
        Path admin = Files.writeString(directory.resolve("token"), "the-token-of-admin");

        assertThat(run(file, "--dry-run", "--overwrite", "--token-file=" + admin).err()).contains("1 key expires",
                "app/once/ is write-once", "keys twice", "quota of app/quota/");
        assertThat(run(file, "--dry-run", "--overwrite").err()).contains("cannot tell", "monitor");
    }

    @Test
    void emptiesNoValueFromARangeThatHasOnlyKeys() throws IOException {
        node.put("/kv/app/k", "kept", TokenFile.ADMIN);
        String keysOnly = "{\"kvs\":[{\"key\":\"YXBwL2s=\"}],\"count\":1}";
        String complete = "{\"kvs\":[{\"key\":\"YXBwL2w=\",\"value\":\"aGk=\"}],\"count\":1}";
        String selected = "{\"key\":\"YXBwL2s=\",\"mod_revision\":1}";
        for (String file : List.of(keysOnly, complete + keysOnly, selected, "[" + selected + "]")) {
            assertThat(run(file, "--overwrite", "--skip").err()).contains("--keys-only", "nothing was written");
        }
        assertThat(get("app/k").body()).isEqualTo("kept");
        run(complete, "--overwrite").succeeded();
    }

    @Test
    void importsComparesAndOverwritesAValueOfTheDocumentedLimit() throws IOException {
        String value = "y".repeat(4 << 20);
        String encoded = new Json().put("put", "app/largest")
                .put("value", Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8))).toString();
        assertThat(run(line("app/largest", value.replace('y', 'x'))).succeeded()).contains("Imported 1 key");
        assertThat(run(encoded, "--overwrite").succeeded()).contains("Imported 1 key");
        assertThat(run(encoded, "--dry-run").succeeded()).contains("1 already had");
        assertThat(get("app/largest").body()).isEqualTo(value);
        assertThat(run(line("app/larger", value + value)).err()).contains("exceeds the maximum", "nothing was written");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"put":"app/b","te                          | truncated
            {"delete":"app/b"}                          | line 2: the field "put"
            {"put":"app/b","value":"90"}                | must be Base64
            {"put":"app/b","text":"a","ifMatch":"*"}    | "ifMatch" is not supported
            {"put":"app/b","text":"a","ttl":null}       | "ttl" must be a string
            {"put":"app/b","text":"a","ttl":1.5}        | "ttl" must be a string
            {"put":"app/b","text":"a","ifMatch":null}   | "ifMatch" must be a string
            {"put":"app/b","text":"\\ud83d"}            | must be valid Unicode
            {"put":"app/b","text":"a","text":"b"}       | "text"
            Error: context deadline exceeded            | line 2
            """)
    void aDefectAtTheEndOfTheFileKeepsAllKeysFromBeingWritten(String end, String cause) throws IOException {
        assertThat(run(line("app/first", "a") + end, "--skip").err()).contains(cause, "nothing was written");
        assertThat(get("app/first").statusCode()).isEqualTo(404);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "app/a\nvalue\n", CliTest.HEADER})
    void namesTheFormatsForAnyOtherFile(String content) throws IOException {
        assertThat(run(content).err()).contains("-w json", "kadmos restore");
    }
}
