package io.kadmos.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of the installation page as they are printed. Each machine is a mount namespace with its own
 * {@code /etc}, {@code /opt} and {@code /var/lib}, and all share one private network. Small functions stand in for ssh,
 * scp, sysctl and systemctl; the last runs the command of the real unit as the unit's user.
 */
@Tag("long")
@Order(3)
@EnabledOnOs(OS.LINUX)
final class InstallationIT {

    private static final String MACHINES = """
            export top=$PWD
            ip link set lo up
            mkdir own && cp "${JAR%.jar}.tar.gz" own
            for i in 0 1 2 3; do echo "127.0.0.1$i host-$i"; done | cat /etc/hosts - > hosts
            mount --bind hosts /etc/hosts
            for host in host-{0,1,2,3}; do
              mkdir -p $host/{opt,bin,lib,root} && cp -a /etc $host/etc && mkdir -p $host/etc/{sysctl.d,systemd/system}
            done
            ssh() {
              host=${1#root@} unshare -m bash -euo pipefail -c '
                for each in etc opt lib:var/lib bin:usr/local/bin; do
                    mount --bind "$top/$host/${each%:*}" "/${each#*:}"
                done
                cd "$top/$host/root"; eval "$0"' "$2"
            }
            remote() {
              case $1 in
                root@*:/*) local host=${1#root@}; echo "$top/${host%%:*}${1#*:}" ;;
                root@*) local host=${1#root@}; echo "$top/${host%%:*}/root/${1#*:}" ;;
                *) echo "$1" ;;
              esac
            }
            scp() { cp "$1" "$(remote "$2")" "$(remote "$3")"; }
            sysctl() { test -s "$2"; }
            systemctl() {
              local unit=/etc/systemd/system/kadmos.service address=127.0.0.1${host#host-}
              install -d -m 700 -o kadmos /var/lib/kadmos
              cd /
              setpriv --reuid "$(sed -n 's/^User=//p' $unit)" --regid kadmos --clear-groups \\
                $(sed -n 's/^ExecStart=//p' $unit) --server.address=$address --management.server.address=$address \\
                --kadmos.peer.bind-host=$address > "$top/$host.log" 2>&1 &
            }
            export -f sysctl systemctl
            eventually() {
              for _ in {1..300}; do "$@" > /dev/null 2>&1 && return; sleep 1; done
              tail -n 20 "$top"/*.log; "$@"
            }
            is_active() { kadmos status | grep "^$1 .* active "; }
            certificate() { openssl s_client -connect host-1:8080 < /dev/null 2> /dev/null | openssl x509; }
            is_renewed() { [ "$(certificate)" = "$(openssl x509 -in kadmos-cluster/host-1/tls-*.pem)" ]; }
            cd own
            """;

    private static final String STEPS = """
            eval "$STEP_1"; eval "$STEP_2"
            for host in host-{0,1,2}; do ssh root@$host "$STEP_3"; ssh root@$host "$STEP_4"; done
            . kadmos-cluster/admin.env
            eventually is_active host-2; eventually kadmos put greeting hello
            eval "$STEP_5"
            echo "exposed: [$(find kadmos-cluster -perm /077)]"
            trusting() { curl -s -o /dev/null -w '%{http_code}' --cacert kadmos-cluster/ca.crt "$@"; }
            echo "without a token: $(trusting https://host-0:8080/kv/greeting)"
            echo "without TLS: $(trusting -H "Authorization: Bearer $KADMOS_TOKEN" http://host-0:8080/kv/greeting)"
            openssl verify -x509_strict -purpose sslserver -CAfile kadmos-cluster/ca.crt kadmos-cluster/host-0/tls.pem
            kadmos init host-0 || echo "again: $?"
            eval "$STEP_6"; eval "${STEP_2//host-0 host-1 host-2/host-3}"
            ssh root@host-3 "$STEP_3"; ssh root@host-3 "$STEP_4"
            eval "$STEP_7"
            eventually is_renewed; eventually is_active host-3
            echo "through the new node: $(kadmos get greeting --url https://host-3:8080)"
            """;

    @Test
    void thePageLeadsToASecureClusterThatCanGrowAndRenewItsCertificates(@TempDir Path directory) throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "namespaces need root");
        List<ManualStep> steps = ManualStep.of("docs/installing.md").stream()
                .dropWhile(step -> !step.commands().contains("kadmos init")).limit(7).toList();
        Map<String, String> environment = new HashMap<>(Map.of("JAR", ProcessNode.jar().toString(), "JAVA_HOME",
                System.getProperty("java.home"), "JAVA_OPTS", "-Xmx160m -XX:TieredStopAtLevel=1", "SCRIPT",
                MACHINES + STEPS));
        IntStream.range(0, steps.size()).forEach(i -> environment.put("STEP_" + (i + 1), steps.get(i).commands()));

        // The nodes end with their PID namespace.
        String output = Script.start(directory, environment,
                "chmod 755 .; unshare --mount --net --pid --mount-proc --kill-child bash -euo pipefail -c \"$SCRIPT\"")
                .succeed();

        assertThat(steps).allMatch(step -> step.matches(output), output);
        assertThat(output).contains("exposed: []", "without a token: 401", "without TLS: 400", "tls.pem: OK",
                "again: 1",
                "through the new node: hello");
    }
}
