package io.kadmos.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.kadmos.format.Json;
import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;
import io.kadmos.testing.FaultyProxy;

/** One node with tokens and policies for the tests of sync and revert. */
final class SyncFixture implements AutoCloseable {

    private final TokenFile tokens = TokenFile.create();
    private final RunningGateway node;

    SyncFixture() {
        tokens.write(
                TokenFile.token("partial", "partial/a/", "read") + TokenFile.token("blind", "kept/", "read, write"));
        node = RunningGateway.start("--kadmos.http.auth.mode=token", "--kadmos.http.request-deadline=9s",
                "--kadmos.limits.max-value-bytes=32MB", "--kadmos.http.auth.tokens-file=" + tokens.path());
        assertThat(send("PUT", "/cluster/policies?prune", """
                policies:
                  - {prefix: kept/, history: {prefix: archive/, keep: 1d}}
                  - {prefix: trimmed/, history: {prefix: trimmed-archive/, keep: 1d, max-size: 10MB}}
                  - {prefix: nested/keys/, history: {prefix: nested/archive/, keep: 1d}}
                  - {prefix: once/, write-once: true}
                  - {prefix: brief/, default-ttl: 1h}
                """)).isEqualTo(200);
    }

    Map<String, String> environment(String token) {
        return Map.of("KADMOS_URL", "http://127.0.0.1:" + node.port("local.server.port"), "KADMOS_TOKEN",
                "the-token-of-" + token);
    }

    Invocation run(Object... arguments) {
        return runAs("admin", arguments);
    }

    Invocation runAs(String token, Object... arguments) {
        return Invocation.of(environment(token), Stream.of(arguments).map(Object::toString).toArray(String[]::new));
    }

    FaultyProxy proxy() throws IOException {
        return new FaultyProxy(node.port("local.server.port"));
    }

    int send(String method, String path, String body, String... headers) {
        return node.send(method, path, body,
                Stream.concat(Stream.of(TokenFile.ADMIN), Stream.of(headers)).toArray(String[]::new)).statusCode();
    }

    HttpResponse<String> get(String path) {
        return node.get(path, TokenFile.ADMIN);
    }

    void put(String key, String value, String... headers) {
        assertThat(send("PUT", "/kv/" + key, value, headers)).isIn(201, 204);
    }

    void delete(String key) {
        assertThat(send("DELETE", "/kv/" + key, "")).isEqualTo(204);
    }

    List<Json> list(String prefix) {
        return run("list", prefix, "--json", "--values").succeeded().lines().map(line -> Json.parse(line).orElseThrow())
                .toList();
    }

    /** The small values below a prefix, by their relative names. */
    Map<String, String> values(String prefix) {
        Map<String, String> values = new TreeMap<>();
        list(prefix).forEach(entry -> values.put(entry.text("key").substring(prefix.length()),
                new String(Base64.getDecoder().decode(entry.text("value")), UTF_8)));
        return values;
    }

    /** A time after all earlier writes, and before all later ones. */
    static Instant moment() throws InterruptedException {
        Thread.sleep(2);
        Instant time = Instant.now();
        Thread.sleep(2);
        return time;
    }

    static Path write(Path directory, String name, String text) throws IOException {
        Files.createDirectories(directory.resolve(name).getParent());
        return Files.writeString(directory.resolve(name), text);
    }

    /** The texts of the regular files below a directory, by their relative names. */
    static Map<String, String> files(Path directory) throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path file : paths.filter(path -> Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)).toList()) {
                files.put(directory.relativize(file).toString(), Files.readString(file));
            }
        }
        return files;
    }

    static void assertFails(Invocation invocation, int exitCode, String... messages) {
        assertThat(invocation.err()).contains(messages);
        assertThat(invocation.exitCode()).as(invocation.err()).isEqualTo(exitCode);
    }

    @Override
    public void close() {
        node.close();
        tokens.delete();
    }
}
