package io.kadmos.suite.installation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.testing.JavaCommand;
import io.kadmos.testing.Script;

/** The launcher creates an AOT cache for the client in the user's cache directory. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
final class ClientCacheIT {

    @TempDir
    private Path directory;

    /** The real Java runs at the normal priority, because a busy machine would starve it. */
    @Test
    void concurrentCommandsCreateOneCacheThatJavaAccepts() throws Exception {
        assertThat(run("""
                printf '#!/bin/sh\\necho >> "%s/trainings"; shift 2; exec "$@"\\n' "$PWD" > bin/nice
                chmod +x bin/nice
                for i in 1 2 3; do kadmos version & done
                wait
                until ls home/.cache/kadmos-client/*.aot 2> /dev/null; do sleep 0.5; done
                options=$(sh -x bin/kadmos version 2>&1 | grep -o -e '-XX:AOTCache=[^ ]*' | tail -n 1)
                "$JAVA_HOME/bin/java" -XX:+UseSerialGC -XX:AOTMode=on "$options" -cp "$PWD/lib/kadmos.jar" \\
                  io.kadmos.cli.Cli version
                JAVA_TOOL_OPTIONS=-Xshare:off kadmos version
                echo "steps: $(wc -l < trainings), mode: $(stat -c %a home/.cache/kadmos-client)"
                """)).contains("steps: 2, mode: 700");
    }

    /** A private mount stands for the limit, at the root of either version of cgroups. */
    @ParameterizedTest
    @CsvSource({"536870912, false", "1073741824, true"})
    void trainsOnlyWithEnoughMemory(long limit, boolean trains) throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root may mount a volume");
        assertThat(run("""
                echo 'exit 1' > bin/nice
                chmod +x bin/nice
                unshare --mount sh -ec 'mount -t tmpfs none /sys/fs/cgroup; cd /sys/fs/cgroup; mkdir memory
                  echo %d | tee memory.max > memory/memory.limit_in_bytes; cd "$OLDPWD"; kadmos version'
                """.formatted(limit) + (trains ? "until [ -e home/.cache ]; do sleep 0.1; done; " : "") + "ls -A home")
                .contains(".cache")).isEqualTo(trains);
    }

    @Test
    void aCommandNeitherWaitsForATrainingNorRepeatsAFailedOne() throws Exception {
        assertThat(
                run("""
                        echo "cd '$PWD'; echo >> trainings; until [ -e go ]; do sleep 0.1; done; exit 1" > bin/nice
                        chmod +x bin/nice
                        kadmos version 3>&1 | cat
                        until [ -e trainings ]; do sleep 0.1; done
                        touch go
                        kadmos version
                        echo "trainings: $(wc -l < trainings)"
                        touch -d '2 hours ago' home/.cache/kadmos-client/*.training
                        kadmos version
                        until [ "$(wc -l < trainings)" = 2 ]; do sleep 0.1; done
                        """))
                .contains("trainings: 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"export KADMOS_CLIENT_CACHE=off", "unset HOME", "HOME=$PWD/home/missing", "HOME=home",
            "HOME=/proc/self", "touch file; export XDG_CACHE_HOME=$PWD/file"})
    void runsSilentlyWithoutAUsableDirectory(String setup) throws Exception {
        assertThat(run(setup + "\nkadmos version\nls -A home")).matches("Kadmos [0-9.]+\n");
    }

    private String run(String script) throws Exception {
        Map<String, String> environment = new HashMap<>(JavaCommand.launcherEnvironment());
        environment.put("SOURCES", Path.of("src").toAbsolutePath().toString());
        return Script.start(directory, environment, """
                mkdir bin lib home
                install "$SOURCES/dist/bin/kadmos" bin && ln -s "$JAR" lib/kadmos.jar
                unset KADMOS_CLIENT_CACHE XDG_CACHE_HOME
                PATH=$PWD/bin:$PATH HOME=$PWD/home
                """ + script).succeed();
    }
}
