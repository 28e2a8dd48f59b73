package io.kadmos.suite.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.testing.Script;
import io.kadmos.testing.Tool;

/** How long OpenTofu retries with the backend of the recipe. */
@Tag("long")
final class TerraformRetriesIT {

    /** The responses of two minutes with {@code Retry-After: 1}. The test's server asks for no pause instead. */
    private static final int REFUSALS = 121;

    @Test
    void savesItsStateAfterTwoMinutesOfRefusals(@TempDir Path directory) throws Exception {
        Tool.named("tofu");
        AtomicInteger writes = new AtomicInteger();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.getRequestBody().readAllBytes();
                exchange.getResponseHeaders().set("Retry-After", "0");
                exchange.sendResponseHeaders(switch (exchange.getRequestMethod()) {
                    case "GET" -> 404;
                    case "POST" -> writes.incrementAndGet() <= REFUSALS ? 503 : 200;
                    default -> 200;
                }, -1);
            }
        });
        server.start();
        try {
            Files.writeString(directory.resolve("main.tf"), "output \"answer\" { value = 42 }\n"
                    + backend().replace("https://host-0:8080", "http://127.0.0.1:" + server.getAddress().getPort()));
            Script.start(directory, Map.of("CHECKPOINT_DISABLE", "1"), "tofu init\ntofu apply -auto-approve\n")
                    .succeed();
        } finally {
            server.stop(0);
        }

        assertThat(writes).hasValueGreaterThan(REFUSALS);
        assertThat(directory.resolve("errored.tfstate")).doesNotExist();
    }

    /** A run retries the write of its state, and then the release of its lock. */
    @Test
    void givesUpOnAStoppedNodeWithinFiveMinutes() throws IOException {
        assertThat(2 * setting("retry_max") * setting("retry_wait_max")).isLessThanOrEqualTo(300);
    }

    private static int setting(String name) throws IOException {
        return Pattern.compile(name + " *= (\\d+)").matcher(backend()).results()
                .mapToInt(found -> Integer.parseInt(found.group(1))).findFirst().orElseThrow();
    }

    private static String backend() throws IOException {
        return Files.readString(Path.of("docs/recipes.md")).split("```hcl\n", 2)[1].split("```", 2)[0];
    }
}
