package io.kadmos.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The jar of the last release, and the JVM for its nodes. The first caller builds the jar, and trains its cache. */
public record PreviousRelease(Path jar, JavaCommand java) {

    private static @Nullable PreviousRelease built;

    public static synchronized PreviousRelease get() throws IOException, InterruptedException {
        if (built == null) {
            Tool.Result build = Tool.named("bash").run(".ci/previous-release");
            assertThat(build.status()).as(build.output()).isZero();
            Path jar = Path.of(build.output().lines().toList().getLast());
            built = new PreviousRelease(jar, JavaCommand.withoutCache().with(AotCache.ofNode(jar).options()));
        }
        return built;
    }

    public void start(ProcessNode node) throws IOException {
        node.startFrom(jar, java);
    }
}
