package io.kadmos.suite.installation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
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
import io.kadmos.testing.ProcessNode;
import io.kadmos.testing.Script;
import io.kadmos.testing.Tool;

/** {@code kadmos sync} with real file systems, other users and git. Each script has its own prefix and mounts. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
final class SyncFileSystemsIT {

    private static final String FUNCTIONS = """
            umask 022
            put() { curl -fsS -X PUT --data-binary "$2" "$KADMOS_URL/kv/$P$1" > /dev/null; }
            remove() { curl -fsS -X DELETE "$KADMOS_URL/kv/$P$1"; }
            as_user() { setpriv --reuid=4711 --regid=4711 --clear-groups "$@"; }
            status() { "$@" && echo "exit code 0" || echo "exit code $?"; }
            await() { until grep -qs "$1" "$2"; do sleep 0.1; done; }
            exfat() {
              truncate -s 16M image; mkfs.exfat image > /dev/null; mkdir out
              device=$(losetup --find --show image)
              trap 'umount out; losetup -d "$device"' EXIT
              mount.exfat-fuse -o umask=0 "$device" out > /dev/null
            }
            """;

    @AutoClose
    private static RunningGateway node;

    @TempDir
    private static Path home;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root may mount a volume");
        node = RunningGateway.start();
        Script.start(home, Map.of("SOURCES", Path.of("src").toAbsolutePath().toString(), "JAR",
                ProcessNode.jar().toAbsolutePath().toString()), """
                        chmod 755 .
                        install -D "$SOURCES/dist/bin/kadmos" bin/kadmos
                        install -D "$SOURCES/main/jvm.options" conf/jvm.options
                        install -D "$JAR" lib/kadmos.jar
                        """).succeed();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "as_user"})
    void keepsTheAclOfAReadOnlySecret(String user) throws Exception {
        Tool.named("setfacl").path();
        assertThat(run("""
                mkdir out; echo a longer text > out/secret; chown -R 4711:4711 out
                chmod 400 out/secret; setfacl -m u:4712:r out/secret
                put secret new
                %s kadmos sync "kv:$P" out
                getfacl -cn out/secret; cat out/secret; echo; ls -A out
                """.formatted(user))).doesNotContain("Warning")
                .endsWith("user::r--\nuser:4712:r--\ngroup::---\nmask::r--\nother::---\n\nnew\nsecret\n");
    }

    @Test
    void givesTheGroupNoAccessIfTheGroupOrTheAclIsLost() throws Exception {
        assertThat(run("""
                install -d -o 4711 out; cd out
                install -o 0 -g 4711 -m 600 /dev/null acl; setfacl -m u:4712:r acl
                install -o 4711 -g 4712 -m 640 /dev/null group; install -o 4711 -g 4712 -m 664 /dev/null public
                for name in *; do put "$name" 1; done
                as_user kadmos sync "kv:$P" .; stat -c '%n %a' *
                """)).contains("cannot keep the ACL", "cannot set the gid")
                .endsWith("acl 600\ngroup 600\npublic 644\n");
    }

    @Test
    void fetchesWithAUmaskThatLeavesNoExecutePermission() throws Exception {
        assertThat(run("""
                install -d -o 4711 out; put sub/a 1
                umask 177; as_user kadmos sync "kv:$P" out; stat -c %a out/sub out/sub/a
                """)).endsWith("700\n600\n");
    }

    @Test
    void passesJavasOptionsToItsCommandAndStopsItAtASignal() throws Exception {
        assertThat(run("""
                put a 1
                JAVA_TOOL_OPTIONS=-Xlog:gc kadmos sync "kv:$P" out --follow -- \\
                  sh -c 'echo "inherited $JAVA_TOOL_OPTIONS"; echo $$ > pid; exec sleep 600' &
                await . pid; kill $!; wait $! || true
                status kill -0 "$(cat pid)"
                """)).contains("inherited -Xlog:gc").endsWith("exit code 1\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"umask 077;", "as_user"})
    void keepsTheSetGroupIdBitOfNewFolders(String caller) throws Exception {
        assertThat(run("""
                install -d -o 4711 -g 4712 -m 2750 out
                for name in a b; do put "sub/$name" 1; %s kadmos sync "kv:$P" out --mode 640; done
                stat -c '%%a %%g' out/sub out/sub/*
                """.formatted(caller))).endsWith("2750 4712\n640 4712\n640 4712\n");
    }

    /** The copy of the image has only what has reached the device. */
    @Test
    void aPowerFailureAfterASyncLeavesTheNewState() throws Exception {
        assertThat(run("""
                truncate -s 32M image; mkfs.ext4 -q image; mkdir out after; mount -o loop,commit=600 image out
                put old/a text; kadmos sync "kv:$P" out/app; sync -f out
                remove old/a; put new/a text; kadmos sync "kv:$P" out/app --delete
                cp image copy; mount -o loop copy after; cd after/app; find . -mindepth 1; cat new/a
                """)).endsWith("removed\n./new\n./new/a\ntext");
    }

    @Test
    void warnsOnceIfTheFileSystemHasNoModes() throws Exception {
        assertThat(run("""
                exfat; put a 1; put sub/b 1; echo old > out/a
                as_user kadmos sync "kv:$P" out; cat out/a out/sub/b
                """)).containsOnlyOnce("cannot set the mode").endsWith("11");
    }

    @Test
    void refusesCollidingNamesAndSettlesAfterARenameIfCaseIsIgnored() throws Exception {
        assertThat(run("""
                exfat; put App.yaml 1; put app.yaml 2; put conf/a 3
                status kadmos sync "kv:$P" out --dry-run; status kadmos sync "kv:$P" out; echo "files: $(ls -A out)."
                remove App.yaml; kadmos sync "kv:$P" out
                remove conf/a; put Conf/a 4; remove app.yaml; put APP.yaml 5
                status kadmos sync "kv:$P" out
                kadmos sync "kv:$P" out --delete; kadmos sync "kv:$P" out --delete --exit-code
                find out -mindepth 1 | sort; cat out/APP.yaml out/Conf/a
                """)).containsSubsequence("not tell app.yaml from App.yaml", "exit code 1", "exit code 1\nfiles: .",
                "not tell Conf from conf", "exit code 1").endsWith("out/APP.yaml\nout/Conf\nout/Conf/a\n54");
    }

    @Test
    void namesTheNewFilesOfAMixedDirectoryAndRunsTheCommandOnlyOnceItIsWhole() throws Exception {
        assertThat(run("""
                put a.crt 1; put b.key 1
                kadmos sync "kv:$P" out --follow -- sh -c 'cat out/*; echo' > reloads 2> warnings &
                trap 'kill $!' EXIT
                await 11 reloads; mount --bind out/b.key out/b.key
                mkdir new; printf 2 | tee new/a.crt > new/b.key; kadmos sync new "kv:$P"
                await mixed warnings; umount out/b.key; await 22 reloads
                cat warnings; grep '^[12]' reloads
                """)).contains("b.key", "mixed", "These files are new: a.crt").endsWith("\n11\n22\n");
    }

    @Test
    void runsTheCommandIfAnEmptiedFolderCannotBeRemoved() throws Exception {
        assertThat(run("""
                mkdir -p out/sub; mount -t tmpfs none out/sub; echo 1 > out/sub/old; put a 1
                kadmos sync "kv:$P" out --delete --follow -- sh -c 'echo reloaded; kill $PPID' || true
                """)).containsSubsequence("Warning: cannot delete the folder", "reloaded");
    }

    @Test
    void anUnreadableFolderStopsOnlyASyncThatMustLookInside() throws Exception {
        assertThat(run("""
                install -d -o 4711 out; install -d -m 700 out/lost+found; put a 1
                status as_user kadmos sync "kv:$P" out
                status as_user kadmos sync "kv:$P" out --delete
                status as_user kadmos sync out "kv:$P"
                """)).containsSubsequence("added a", "exit code 0", "--exclude: lost+found", "exit code 1",
                "lost+found (something that cannot be read)", "exit code 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sync kv:$P out", "backup out.gz", "init 127.0.0.2", "import in.json",
            "serve --kadmos.node.data-dir=data --server.port=0 --management.server.port=0"})
    void refusesARelativePathIfTheLocaleCannotNameTheWorkingDirectory(String command) throws Exception {
        assertThat(run("""
                put a 1; mkdir -p "home/$(printf 'zo\\303\\253')"; cd home/zo*; export LC_ALL=C
                status timeout 120 kadmos %s; kadmos get "${P}a"; echo; find .. | wc -l
                """.formatted(command))).contains("locale", "LC_ALL=C.UTF-8").doesNotContain("exit code 0")
                .endsWith("\n1\n2\n");
    }

    @Test
    void refusesTheFilesThatGitIgnores() throws Exception {
        assertThat(run("""
                git init -q work; cd work; mkdir -p config dist/deep; git init -q config/module
                printf '.env\\n*.key\\ndist\\n' > .gitignore; echo local > config/module/.gitignore
                touch config/{.env,app.yaml,public.key} config/module/{local,own.key} dist/deep/.env
                git add -f config/public.key
                status kadmos sync config "kv:$P" --dry-run
                GIT_DIR=. status kadmos sync . "kv:$P" --exclude=/dist/ --exclude=local
                GIT_LITERAL_PATHSPECS=1 status kadmos sync config "kv:$P" --exclude=.env
                kadmos sync config "kv:${P}excluded/" --exclude=.env --exclude=local > /dev/null
                kadmos sync config "kv:${P}allowed/" --allow-ignored > /dev/null
                kadmos sync dist "kv:${P}dist/"; kadmos sync dist/deep "kv:${P}deep/"
                """)).doesNotContain("Warning").containsSubsequence("--allow-ignored: .env, module/local\nexit code 1",
                "--allow-ignored: config/.env\nexit code 1", "--allow-ignored: module/local\nexit code 1", "4 added",
                "6 added",
                "added deep/.env", "added .env");
    }

    @Test
    void copiesAllFilesIfGitFailsOrIsMissing() throws Exception {
        assertThat(run("""
                git init -q work; echo .env > work/.gitignore; touch work/.env
                as_user env HOME=/nonexistent kadmos sync work "kv:${P}foreign/"
                PATH=/nonexistent "$JAVA_HOME/bin/java" -jar "$JAR" sync work "kv:${P}bare/"
                """)).containsOnlyOnce("Warning: git has failed").containsSubsequence("dubious", "2 added", "2 added");
    }

    private String run(String script) throws Exception {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Map<String, String> environment = new HashMap<>(JavaCommand.launcherEnvironment());
        environment.put("PATH", home.resolve("bin") + ":" + System.getenv("PATH") + ":/sbin");
        environment.put("KADMOS_URL", "http://127.0.0.1:" + node.port("local.server.port"));
        environment.put("P", directory.getFileName() + "/");
        environment.put("SCRIPT", FUNCTIONS + script);
        return Script.start(directory, environment, "unshare --mount bash -euo pipefail -c \"$SCRIPT\"").succeed();
    }
}
