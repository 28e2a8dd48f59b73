package io.kadmos.platform.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

import io.kadmos.testing.JavaCommand;

/** Checks the options that the image and the manual give to the JVM. */
final class JvmOptionsTest {

    /** The JVM turns adapter caching on when it creates a cache, unless the command line turns it off. */
    @Test
    void noCacheHoldsMachineCodeAndAllCompilerThreadsStartAtOnce() throws Exception {
        Process java = java().with("-XX:+PrintFlagsFinal", "-version").builder().redirectErrorStream(true).start();

        assertThat(new String(java.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .containsPattern("AOTAdapterCaching += false .*command line")
                .containsPattern("UseDynamicNumberOfCompilerThreads += false");
        assertThat(Files.readString(Path.of("src/main/docker/train.sh"))).contains("-XX:-AOTAdapterCaching");
    }

    /** Without glibc, the JVM warns that it cannot trim its native heap. */
    @Test
    void onlyTheWarningsAboutTrimmingAreOff() throws Exception {
        Process java = java().with("-Xlog:logging", "-version").builder().redirectErrorStream(true).start();

        assertThat(new String(java.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .containsPattern("stdout all=warning,\\S*trimnative\\S*=off");
    }

    /** Like the launcher, this rejects an unknown option unless Java is newer than the file. */
    private static JavaCommand java() {
        String sign = Runtime.version().feature() < 27 ? "-" : "+";
        return JavaCommand.tool("java").with("-XX:" + sign + "IgnoreUnrecognizedVMOptions", "@src/main/jvm.options");
    }
}
