package io.kadmos.suite.installation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.testing.JavaCommand;
import io.kadmos.testing.Script;

/** The launcher uses the garbage collector that the environment chooses. Java rejects a second one. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
final class CollectorIT {

    @TempDir
    private Path directory;

    /** With one processor, Java's own default would be the serial collector. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            JAVA_OPTS=-XX:ActiveProcessorCount=1      | serve --version | G1
            JAVA_OPTS=-XX:+UseSerialGC                | serve --version | Serial
            JAVA_OPTS=-XX:+UseZGC                     | dev --help      | Z
            JAVA_TOOL_OPTIONS=-XX:+UseParallelGC      | serve --version | Parallel
            JAVA_OPTS=-XX:+UseZGC                     | --version       | Serial
            JAVA_TOOL_OPTIONS=-XX:+UseG1GC            | get --help      | G1
            JDK_JAVA_OPTIONS=-XX:+UseParallelGC       | lock --help     | Parallel
            JDK_JAVA_OPTIONS=@options                 | --version       | Parallel
            JAVA_TOOL_OPTIONS=-XX:VMOptionsFile=options | --version     | Parallel
            """)
    void runsWithTheChosenCollectorOrItsDefault(String variable, String command, String collector) throws Exception {
        Map<String, String> environment = new HashMap<>(JavaCommand.launcherEnvironment());
        environment.put("SOURCES", Path.of("src").toAbsolutePath().toString());

        assertThat(Script.start(directory, environment, """
                mkdir bin conf lib
                cp "$SOURCES/dist/bin/kadmos" bin && cp "$SOURCES/main/jvm.options" conf && ln -s "$JAR" lib/kadmos.jar
                echo -XX:+UseParallelGC > options
                unset JAVA_OPTS JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS
                _JAVA_OPTIONS=-XX:+PrintCommandLineFlags %s sh bin/kadmos %s
                """.formatted(variable, command)).succeed()).contains("-XX:+Use" + collector + "GC");
    }
}
