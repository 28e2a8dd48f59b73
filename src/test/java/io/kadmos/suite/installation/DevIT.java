package io.kadmos.suite.installation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.testing.JavaCommand;
import io.kadmos.testing.Script;

/** Runs the archive's {@code kadmos dev} in the directory and with the variables of a real node. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
final class DevIT {

    private static final String PRELUDE = """
            mkdir opt tmp node && tar -xzf "${JAR%.jar}.tar.gz" -C opt --strip-components 1
            PATH=$PWD/opt/bin:$PATH
            JAVA_OPTS+=" -Djava.io.tmpdir=$PWD/tmp -Dkadmos.http.auth.mode=token"
            export KADMOS_CLUSTER_INITIALMEMBERS=a,b,c KADMOS_NODE_DATADIR=data LOGGING_FILE_NAME=node.log
            export KADMOS_TOKEN_FILE=token
            export KADMOS_URL=real KADMOS_TOKEN=secret KADMOS_CA_FILE=ca.crt SPRING_CONFIG_IMPORT=application.yml
            cd node && echo 'server.ssl.bundle: missing' > application.yml
            """;

    @TempDir
    private Path directory;

    @AfterEach
    void leavesNoFile() {
        assertThat(directory.resolve("tmp")).isEmptyDirectory();
        assertThat(directory.resolve("node").toFile().list()).containsExactly("application.yml");
    }

    @Test
    void runsACommandAgainstAnEmptyNodeAndReturnsItsExitCode() throws Exception {
        String script = """
                umask 002
                echo input | kadmos dev -- sh -ec 'kadmos lock l -- kadmos put k > /dev/null; kadmos list; kadmos get k
                    echo "${KADMOS_TOKEN-${KADMOS_TOKEN_FILE-no token}}"
                    umask; sleep 600 & echo $! > ../pid; exit 7' || echo "status $?"
                """;
        assertThat(run(script).lines()).containsExactly("k", "input", "no token", "0002", "status 7");
        assertTheChildHasEnded();
    }

    @Test
    void severalRunAtOnceUntilTheyGetASignal() throws Exception {
        assertThat(run("""
                env --default-signal=INT kadmos dev > ../url & first=$!
                kadmos dev -- sh -c 'curl -sf -X PUT -d v "$KADMOS_URL/kv/k"; echo $$ > ../pid; exec sleep 600' &
                second=$!
                until [ -s ../url ] && [ -s ../pid ]; do kill -0 $first; kill -0 $second; sleep 0.1; done
                url=$(cat ../url)
                curl -s -o /dev/null -w 'other node %{http_code}\\n' "$url/kv/k"
                kadmos dev --port "${url##*:}" -- true || echo "port taken $?"
                kill -INT $first; wait $first || echo "interrupted $?"
                kill -TERM $second; wait $second || echo "terminated $?"
                """).lines()).contains("other node 404", "port taken 1", "interrupted 130", "terminated 143");
        assertThat(directory.resolve("url")).content().matches("http://127.0.0.1:\\d+\n");
        assertTheChildHasEnded();
    }

    @Test
    void acceptsTheSettingsThatItsErrorsAdvise() throws Exception {
        assertThat(
                run("""
                        kadmos dev --kadmos.http.allowed-origins=http://localhost:5173 --port 0 --kadmos.http.allowed-hosts=db \\
                            --kadmos.http.request-deadline=20s -- sh -c \\
                            'curl -fsS -H "Origin: http://localhost:5173" -H "Host: db" "$KADMOS_URL/kv/"'
                        kadmos dev --kadmos.http.allowed-host=db -- true || echo "status $?"
                        """))
                .contains("\"keys\":[]", "did you mean kadmos.http.allowed-hosts?", "status 1")
                .doesNotContain("Exception");
    }

    @Test
    void refusesOtherSettingsAndAMissingCommand() throws Exception {
        assertThat(run("""
                for arguments in --kadmos.node.data-dir=data 'mvn test' '--port 70000' --; do
                    kadmos dev $arguments 2> /dev/null || printf $?
                done
                kadmos help dev
                """)).startsWith("2222Usage: kadmos dev");
    }

    /** A zombie has no command. */
    private void assertTheChildHasEnded() throws IOException {
        assertThat(ProcessHandle.of(Long.parseLong(Files.readString(directory.resolve("pid")).strip()))
                .flatMap(process -> process.info().command())).isEmpty();
    }

    private String run(String script) throws Exception {
        return Script.start(directory, JavaCommand.launcherEnvironment(), PRELUDE + script).succeed();
    }
}
