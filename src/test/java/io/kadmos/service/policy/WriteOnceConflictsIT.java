package io.kadmos.service.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.http.RunningGateway;
import io.kadmos.http.openapi.OpenApiDocument;

/** Tests that {@code openapi.json} declares what a write-once policy refuses. */
final class WriteOnceConflictsIT {

    @Test
    void everyWriteDeclaresItsConflict(@TempDir Path directory) throws IOException {
        Path policies = Files.writeString(directory.resolve("policies.yaml"),
                "policies: [{prefix: once/, write-once: true}]");
        try (RunningGateway gateway = RunningGateway.start("--kadmos.policies.file=" + policies)) {
            gateway.put("/kv/once/a", "{}");
            gateway.put("/kv/source", "two");

            assertDeclared(gateway.put("/kv/once/a", "two"));
            assertDeclared(gateway.send("POST", "/kv/once/a?append", "two"));
            assertDeclared(gateway.send("POST", "/kv/once/b?lock", "two"));
            assertDeclared(gateway.send("PATCH", "/kv/once/a", "{}", "Content-Type: application/merge-patch+json"));
            assertDeclared(gateway.send("LOCK", "/kv/once/b", "two"));
            assertDeclared(gateway.send("COPY", "/kv/source", "", "Destination: /kv/once/a"));
            assertDeclared(gateway.send("MOVE", "/kv/source", "", "Destination: /kv/once/a"));
        }
    }

    private static void assertDeclared(HttpResponse<String> response) {
        assertThat(response.statusCode()).isEqualTo(409);
        assertThat(response.body()).contains("/problems/write-once");
        assertThat(OpenApiDocument.find(response.request().method(), response.uri().getRawPath()).orElseThrow()
                .response(409).toString()).contains("write-once: ");
    }
}
