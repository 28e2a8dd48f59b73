package io.kadmos.http.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;

@Tag("long")
class WaitPermissionsIT {

    @Test
    void returnsNoValueAfterThePermissionIsRevoked() {
        TokenFile tokens = TokenFile.create();
        try (RunningGateway gateway = RunningGateway.start("--kadmos.http.auth.mode=token",
                "--kadmos.http.auth.tokens-file=" + tokens.path())) {
            CompletableFuture<HttpResponse<String>> waiting = CompletableFuture
                    .supplyAsync(() -> gateway.get("/kv/readers/born?wait=1m", TokenFile.READER));
            while (gateway.followers("wait") == 0) {
                assertThat(waiting).isNotDone();
                Thread.onSpinWait();
            }
            tokens.withdrawReader();
            while (gateway.get("/kv/readers/other", TokenFile.READER).statusCode() == 404) {
                Thread.onSpinWait();
            }
            gateway.put("/kv/readers/born", "secret", TokenFile.ADMIN);
            assertThat(waiting.join().statusCode()).isEqualTo(401);
            assertThat(waiting.join().body()).doesNotContain("secret");
        } finally {
            tokens.delete();
        }
    }
}
