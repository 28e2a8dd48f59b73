package io.kadmos.suite.installation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.http.RunningGateway;
import io.kadmos.testing.JavaCommand;
import io.kadmos.testing.Script;

/** The standard input and output of the command line client, as a shell and the launcher set them up. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
final class ClientStreamsIT {

    @AutoClose
    private static RunningGateway node;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start() {
        node = RunningGateway.start();
    }

    /** Java warns that the machine has no large pages. */
    @Test
    void keepsTheWarningsOfJavaOutOfAValue() throws Exception {
        run("JAVA_TOOL_OPTIONS=-XX:+UseLargePages kadmos get k > value");
        assertThat(directory.resolve("value")).hasContent("old");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"JAVA_TOOL_OPTIONS=-verbose:gc", "JDK_JAVA_OPTIONS='-XX:+PrintGC -XX:+PrintGCDetails -Da=b'",
                    "_JAVA_OPTIONS='-Xlog:gc* -verbose:class'"})
    void keepsALogOutOfAValueAndPassesItsOptionToALockedCommand(String variable) throws Exception {
        String[] parts = variable.split("=", 2);
        run("export " + variable + "; kadmos get k > value; kadmos lock l -- printenv " + parts[0] + " > inherited");
        assertThat(directory.resolve("value")).hasContent("old");
        assertThat(directory.resolve("inherited")).hasContent(parts[1].replace("'", ""));
    }

    @Test
    void refusesAFileOfOptionsWithAGcLog() throws Exception {
        assertThat(run("echo -verbose:gc > options; JDK_JAVA_OPTIONS=@options kadmos get k || echo \"exit code $?\""))
                .contains("options must not have -verbose:gc", "exit code 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"true | kadmos put k", "true | kadmos put k -", "kadmos put k < /dev/null"})
    void refusesEmptyInputThatIsNoFile(String command) throws Exception {
        assertThat(run(command + " || echo \"exit code $?\"")).contains("pass '' as VALUE", "exit code 2");
        assertThat(node.get("/kv/k").body()).isEqualTo("old");
    }

    @ParameterizedTest
    @ValueSource(strings = {"touch empty; kadmos put k < empty", "kadmos put k ''"})
    void storesAnEmptyFileOrArgument(String command) throws Exception {
        run(command);
        assertThat(node.get("/kv/k").body()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"list", "watch"})
    void refusesAnEmptyPrefix(String command) throws Exception {
        assertThat(run("timeout 60 kadmos " + command + " '' || echo \"exit code $?\""))
                .contains("must not be empty", "exit code 2");
    }

    private String run(String command) throws Exception {
        node.put("/kv/k", "old");
        Map<String, String> environment = new HashMap<>(JavaCommand.launcherEnvironment());
        environment.put("SOURCES", Path.of("src").toAbsolutePath().toString());
        environment.put("KADMOS_URL", "http://localhost:" + node.port("local.server.port"));
        return Script.start(directory, environment, """
                mkdir bin lib
                install "$SOURCES/dist/bin/kadmos" bin && ln -s "$JAR" lib/kadmos.jar
                PATH=$PWD/bin:$PATH
                """ + command).succeed();
    }
}
