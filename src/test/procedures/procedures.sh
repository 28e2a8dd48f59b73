#!/bin/bash
# The life of one cluster from "kadmos init", by the steps of the guide. Each check is also seen to fail.
set -Eeuo pipefail
# shellcheck source=src/test/procedures/machines.sh
. "$SCRIPTS/machines.sh"
# shellcheck source=src/test/procedures/steps.sh
. "$SCRIPTS/steps.sh"
mkdir own && cp "${JAR%.jar}.tar.gz" own && cd own
tokens=/etc/kadmos/tokens.yaml

install_on() {
    step_on "$1" installing-three-nodes-3
    step_on "$1" installing-three-nodes-4
}

status_code() {
    curl -s -o /dev/null -w '%{http_code}' --cacert kadmos-cluster/ca.crt "$@"
}

accepts_the_load_balancers_name() {
    expect 401 status_code --connect-to "kv.example::$1:" https://kv.example:8080/kv/greeting
}

echo "== Install"
for host in host-{0,1,2,3}; do new_machine "$host"; done
step installing-three-nodes-1 "kadmos init" "kadmos init --zone a,b,c --extra-name kv.example"
step installing-three-nodes-2
for host in host-{0,1,2}; do install_on "$host"; done
# shellcheck source=/dev/null
. kadmos-cluster/admin.env
verify waiting-for-full-replication-1
verify installing-three-nodes-5
verify zones-1
kadmos put greeting hello
expect '^exposed: $' echo "exposed: $(find kadmos-cluster -perm /077)"
expect 401 status_code https://host-0:8080/kv/greeting
expect 400 status_code -H "Authorization: Bearer $KADMOS_TOKEN" http://host-0:8080/kv/greeting
openssl verify -x509_strict -purpose sslserver -CAfile kadmos-cluster/ca.crt kadmos-cluster/host-0/tls.pem

echo "== Revoke the first administrator's token, which the directories from kadmos init still have"
revoked=$KADMOS_TOKEN
entry=$(kadmos token create second --allow read,write,delete,admin --json)
KADMOS_TOKEN=$(jq -r .token <<< "$entry")
sed -i "s/$revoked/$KADMOS_TOKEN/" kadmos-cluster/admin.env
for host in host-{0,1,2}; do echo "  - $(jq -c .entry <<< "$entry")" | ssh "root@$host" "cat >> $tokens"; done
remove_first="sed -i '/- name: admin/,/allow:/d' $tokens"
for host in host-{0,1}; do ssh "root@$host" "$remove_first"; done
refute revoking-access-1 'different tokens files.*host-0, host-1 / host-2'
refute revoking-access-2 200
expect 'host-1, host-2 were not compared' kadmos status --url https://host-0:8080
ssh root@host-2 "$remove_first; printf '# only a comment differs\\r\\n' >> $tokens"
verify revoking-access-1
verify revoking-access-2

echo "== Renew a certificate that is about to expire"
openssl pkcs12 -in kadmos-cluster/ca.p12 -passin pass:kadmos -nodes -out authority.pem
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -subj /CN=expiring -days 3 \
    -CA authority.pem -addext subjectAltName=DNS:host-1 -addext basicConstraints=CA:false \
    | ssh root@host-1 'cat > /etc/kadmos/tls.pem'
refute renewing-certificates-2 'will expire'
expect 'Warning: https://host-1:8080.*certificate expires' kadmos status
seconds_left() {
    curl -s http://host-1:9080/actuator/prometheus \
        | awk '/^ssl_chain_expiry_seconds.*source="keystore"/ { print ($NF < 14 * 86400 ? "few" : "many") }' | xargs
}
expect '^few$' seconds_left
step renewing-certificates-1
verify renewing-certificates-2
expect '^many$' seconds_left
expect '"warnings":\[\]' kadmos status --json
accepts_the_load_balancers_name host-1

echo "== Rotate the secret"
for host in host-{0,1,2}; do
    step_on "$host" rotating-the-cluster-secret-1
    step restarting-nodes-1 host-1 "$host"
    ssh "root@$host" 'systemctl restart kadmos'
    step_on "$host" restarting-nodes-2
done
has_new_keyrings() {
    holds rotating-the-cluster-secret-2 && [ "$(< "$steps/output")" != "$1" ]
}
rotate() {
    local before
    verify rotating-the-cluster-secret-2
    before=$(< "$steps/output")
    step "rotating-the-cluster-secret-$1"
    eventually has_new_keyrings "$before"
}
write_until_stopped() {
    until [ -e stop ]; do
        for node in host-{0,1,2}; do
            status_code -H "Authorization: Bearer $KADMOS_TOKEN" -X PUT -d x "https://$node:8080/kv/greeting2" || true
            echo
        done
        sleep 0.2
    done
}
write_until_stopped > codes &
writer=$!
KADMOS_URL=https://host-0:8080 refute rotating-the-cluster-secret-2 'uncheckedNodes":."host-1","host-2"'
rotate 3
ssh root@host-2 'openssl rand -hex 32 > /etc/kadmos/keyring/stray.key'
refute rotating-the-cluster-secret-2 'different keyrings'
ssh root@host-2 'rm /etc/kadmos/keyring/stray.key'
rotate 4
rotate 5
touch stop && wait $writer
expect '^201 204$' xargs < <(sort -u codes)

echo "== Replace a dead machine"
stop_node host-1 KILL
new_machine host-1
refute waiting-for-full-replication-1 '"healthy":false'
verify replacing-a-dead-node-1
expect 'must get the current tokens file before it starts' kadmos status
expect 'exit code 4' eval "$(text restarting-nodes-1 | sed 's/host-1 --wait 600/host-2/') || echo exit code \$?"
expect 'use --replace' kadmos init --add host-1
step replacing-a-dead-node-2
expect '^tokens files: $' echo "tokens files: $(find kadmos-cluster/host-1 -name tokens.yaml)"
step adding-a-machine-2
refute adding-a-machine-3 host-1
install_on host-1
verify adding-a-machine-3
verify revoking-access-1
verify waiting-for-full-replication-1
verify revoking-access-2
verify zones-1
expect hello kadmos get greeting --url https://host-1:8080

echo "== Add a machine, and drain it"
step adding-a-machine-1 "kadmos init" "kadmos init --zone a"
step adding-a-machine-2
install_on host-3
verify adding-a-machine-3
accepts_the_load_balancers_name host-3
verify waiting-for-full-replication-1
refute removing-a-node-2 active
step removing-a-node-1
ssh root@host-3 'systemctl disable --now kadmos'
verify removing-a-node-2
verify waiting-for-full-replication-1

echo "== Back up, lose the quorum, recover and restore"
step taking-a-backup-1
kadmos delete greeting
stop_node host-1 KILL
stop_node host-2 KILL
export KADMOS_URL=https://host-0:8080
refute replacing-a-dead-node-1 '^4096$'
refute recovering-from-quorum-loss-2 '^4096$'
step recovery-1
step recovering-from-quorum-loss-1
verify recovering-from-quorum-loss-2
verify after-a-recovery-1
step corrupt-values-1
step corrupt-values-2
refute waiting-for-full-replication-1 '"healthy":true'
refute zones-1 '"survivesZoneLoss":false'
step restoring-a-backup-1
expect hello kadmos get greeting
