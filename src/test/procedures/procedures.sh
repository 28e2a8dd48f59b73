#!/bin/bash
# The life of one cluster from "kadmos init", by the steps of the guide. Each check is also seen to fail.
# Each procedure that an operator repeats runs twice in a row.
set -Eeuo pipefail
# shellcheck source=src/test/procedures/machines.sh
. "$SCRIPTS/machines.sh"
# shellcheck source=src/test/procedures/steps.sh
. "$SCRIPTS/steps.sh"
mkdir -p kadmos/target && cp "${JAR%.jar}.tar.gz" kadmos/target && cd kadmos # where the build leaves the reader
tokens=/etc/kadmos/tokens.yaml

# Only host-0 trains, which is slow. The other machines get its caches.
install_on() {
    if [ "$1" = host-0 ]; then
        step_on "$1" installing-three-nodes-3
        cp "$top"/host-0/opt/kadmos/lib/client-*.aot kadmos-[0-9]*/lib
    else
        ssh "root@$1" "$(text installing-three-nodes-3 | grep -v 'kadmos train')"
        cp -p "$top"/host-0/opt/kadmos/lib/*.aot "$top/$1/opt/kadmos/lib"
    fi
    step_on "$1" installing-three-nodes-4
}

status_code() {
    curl -s -o /dev/null -w '%{http_code}' --cacert kadmos-cluster/ca.crt "$@"
}

accepts_the_load_balancers_name() {
    expect 401 status_code --connect-to "kv.example::$1:" https://kv.example:8080/kv/greeting
}

# put_as TOKEN MACHINE KEY [OPTION...]
put_as() {
    status_code -H "Authorization: Bearer $1" -X PUT -d "$RANDOM$RANDOM" "${@:4}" "https://$2:8080/kv/$3" || true
    echo
}

# An entry for the token "secret-NAME".
entry() {
    printf '{"name":"%s","sha256":"%s","rules":[{"prefix":"","allow":["read","write"]}]}' \
        "$1" "$(printf %s "secret-$1" | sha256sum | cut -d' ' -f1)"
}

# change_tokens PUT|DELETE NAME...: sends all requests at once, because each takes three seconds.
change_tokens() {
    local name requests=()
    for name in "${@:2}"; do
        status_code -f --retry 5 -H "Authorization: Bearer $KADMOS_TOKEN" -X "$1" -d "$(entry "$name")" \
            "https://host-0:8080/cluster/tokens/$name" > /dev/null &
        requests+=($!)
    done
    for name in "${requests[@]}"; do wait "$name"; done
}

# probe MACHINE KEY TOKEN...: writes with each token until the node responds, and records the first statuses.
probe() {
    local each code end=$((SECONDS + 300))
    for each in "${@:3}"; do
        until code=$(put_as "$each" "$1" "$2") && [[ $code != 000 && $code != 503 || $SECONDS -gt $end ]]; do
            sleep 0.1
        done && echo "$code" &
    done > probes
    wait
}

# returns_without MACHINE STORED_TOKEN FILE_TOKEN COMMAND...: probes a node while a command brings it back.
returns_without() {
    probe "$1" carts/probe "$2" "$3" &
    local prober=$!
    sleep 0.3
    "${@:4}"
    wait $prober
    expect '^401 401$' xargs < probes
}

# The stored token works, the first token of the file stays revoked, and the stored policy applies.
keeps_stored_access() {
    (probe "$1" releases/1 "$KADMOS_TOKEN" "$first")
    expect '^401 409$' xargs < <(sort probes)
}

echo "== Install"
for host in host-{0,1,2,3}; do new_machine "$host"; done
step installing-three-nodes-1 "kadmos init" "kadmos init --zone a,b,c --extra-name kv.example"
(cd ../kadmos && refute installing-three-nodes-1 'File exists' && test ! -e kadmos-cluster)
for name in paused-file cut-file removed; do
    echo "  - $(entry $name)" | tee -a kadmos-cluster/host-?/tokens.yaml > /dev/null
done
echo 'policies: [{prefix: releases/, write-once: true}]' > policies.yaml
install -m 600 policies.yaml kadmos-cluster/host-2/own.yaml
echo 'kadmos.policies.file: /etc/kadmos/own.yaml' >> kadmos-cluster/host-2/application.yml
step installing-three-nodes-2
for host in host-{0,1,2}; do install_on "$host"; done
# shellcheck source=/dev/null
. kadmos-cluster/admin.env
verify waiting-for-full-replication-1
verify installing-three-nodes-5
verify zones-1
expect 'kadmos-.*aot' ssh root@host-0 \
    "setpriv --reuid kadmos --regid kadmos --clear-groups cat /proc/$(< "$top/host-0.pid")/maps"
kadmos put greeting hello
expect '^exposed: $' echo "exposed: $(find kadmos-cluster -perm /077)"
expect 401 status_code https://host-0:8080/kv/greeting
expect 400 status_code -H "Authorization: Bearer $KADMOS_TOKEN" http://host-0:8080/kv/greeting
openssl verify -x509_strict -purpose sslserver -CAfile kadmos-cluster/ca.crt kadmos-cluster/host-0/tls.pem

echo "== Store tokens and policies, and remove an entry from the files"
export revoked=secret-removed
first=$KADMOS_TOKEN token=
remove_entry="sed -i '/removed/d' $tokens"
for host in host-{0,1}; do ssh "root@$host" "$remove_entry"; done
{ change_tokens PUT paused cut && kadmos token add operator --allow read,write,delete,admin > second.token; } &
adding=$!
step adding-a-token-1
step adding-a-token-2
refute turning-on-policies-1 replace-files
refute removing-an-entry-1 'different tokens files.*host-0, host-1 / host-2'
refute removing-an-entry-2 200
ssh root@host-2 "$remove_entry; printf '# only a comment differs\\r\\n' >> $tokens"
expect 'files of the nodes differ' kadmos policy apply --replace-files policies.yaml
step turning-on-policies-1 apply "apply --replace-files --prune"
wait $adding
KADMOS_TOKEN=$(< second.token)
sed -i "s/$first/$KADMOS_TOKEN/" kadmos-cluster/admin.env
for each in "$token" "$first" secret-{paused,cut}{,-file}; do expect '^20' put_as "$each" host-2 carts/1; done
expect 201 put_as "$KADMOS_TOKEN" host-0 releases/1
expect 'host-1, host-2 were not compared' kadmos status --url https://host-0:8080 --json
expect '^0$' grep -c Warning <(kadmos status --url https://host-0:8080 || echo Warning)
verify removing-an-entry-1
verify removing-an-entry-2

echo "== Renew a certificate that is about to expire"
openssl pkcs12 -in kadmos-cluster/ca.p12 -passin pass:kadmos -nodes -out authority.pem
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -subj /CN=expiring -days 3 \
    -CA authority.pem -addext subjectAltName=DNS:host-1 -addext basicConstraints=CA:false \
    | tee kadmos-cluster/host-1/tls-2020-01-01.pem | ssh root@host-1 'cat > /etc/kadmos/tls.pem'
eventually prints 'Warning: https://host-1:8080.*certificate expires' kadmos status
refute renewing-certificates-2 'host-1: old' # the node serves the last certificate that was issued
kadmos init --renew host-{0,1,2} # but nothing is installed
refute renewing-certificates-2 'host-1: old'
seconds_left() {
    curl -s http://host-1:9080/actuator/prometheus \
        | awk '/^ssl_chain_expiry_seconds.*source="keystore"/ { print ($NF < 14 * 86400 ? "few" : "many") }' | xargs
}
expect '^few$' seconds_left
for _ in 1 2; do
    step renewing-certificates-1
    verify renewing-certificates-2
done
expect '^many$' seconds_left
expect '"warnings":\[\]' kadmos status --json
accepts_the_load_balancers_name host-1

echo "== Rotate the secret"
for host in host-{0,1,2}; do
    step_on "$host" rotating-the-cluster-secret-1
    step restarting-nodes-1 host-1 "$host"
    if [ "$host" = host-2 ]; then
        echo "== Revoke a stored token, and the first token of kadmos init, while a node is down"
        stop_node host-2 KILL
        change_tokens DELETE admin &
        revoking=$!
        step revoking-access-1
        wait $revoking
        returns_without host-2 "$token" "$first" ssh root@host-2 'systemctl enable --now kadmos'
    else
        ssh "root@$host" 'systemctl restart kadmos'
    fi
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
for number in 3 4 5; do rotate $number; done
for host in host-{0,1,2}; do cat "$top/$host"/etc/kadmos/keyring/*.key | cmp - kadmos-cluster/cluster.secret; done
touch stop && wait $writer
expect '^201 204$' xargs < <(sort -u codes)

echo "== Rotate a token"
step adding-a-token-1
for _ in 1 2; do
    previous=$token
    step rotating-a-token-1
    expect '^20' put_as "$previous" host-1 carts/1
    step rotating-a-token-2
    expect '^20' put_as "$token" host-1 carts/1
    expect 401 put_as "$previous" host-1 carts/1
done

echo "== Revoke while a node is paused, and while it is cut off"
kill -STOP "$(< "$top/host-1.pid")"
change_tokens DELETE paused paused-file
returns_without host-1 secret-paused secret-paused-file kill -CONT "$(< "$top/host-1.pid")"
partition add host-1
change_tokens DELETE cut cut-file
expect 000 put_as secret-cut host-1 carts/probe --max-time 0.5
returns_without host-1 secret-cut secret-cut-file partition del host-1

echo "== Replace a dead machine"
for _ in 1 2; do
    stop_node host-1 KILL
    new_machine host-1
    eventually replication_times_out "is unhealthy"
    verify replacing-a-dead-node-1
    expect 'must get the current tokens file before it starts' kadmos status
    expect 'exit code 4' eval "$(text restarting-nodes-1 | sed 's/host-1 --wait 600/host-2/') || echo exit code \$?"
    expect 'use --replace' kadmos init --add host-1
    step replacing-a-dead-node-2
    expect '^tokens files: $' echo "tokens files: $(find kadmos-cluster/host-1 -name tokens.yaml)"
    step adding-a-machine-2
    refute adding-a-machine-3 host-1
    install_on host-1
    keeps_stored_access host-1 # it has no policies file, and a revoked entry
    verify adding-a-machine-3
    verify waiting-for-full-replication-1
    verify removing-an-entry-2
    verify zones-1
    expect hello kadmos get greeting --url https://host-1:8080
done

echo "== Add a machine, and drain it"
step adding-a-machine-1 "kadmos init" "kadmos init --zone a"
step adding-a-machine-2 host-0 host-2
install_on host-3
verify adding-a-machine-3
expect /etc/kadmos/policies.yaml curl -s --cacert kadmos-cluster/ca.crt -H "Authorization: Bearer $KADMOS_TOKEN" \
    https://host-3:8080/cluster/files
accepts_the_load_balancers_name host-3
KADMOS_URL=$KADMOS_URL,https://host-3:8080 verify waiting-for-full-replication-1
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
grep -q 'were last changed at' "$steps/output"
[[ $(< "$steps/output") != *"not repaired"* ]]
keeps_stored_access host-0
verify recovering-from-quorum-loss-2
verify after-a-recovery-1
step corrupt-values-1
step corrupt-values-2
eventually replication_times_out "is healthy"
refute zones-1 '"survivesZoneLoss":false'
kadmos restore backup.ndjson.gz --keep-existing
expect hello kadmos get greeting
keeps_stored_access host-0

echo "== Restore into a new cluster, whose first token the backup has revoked"
for round in 1 2; do
    if [ "$round" = 2 ]; then
        kadmos put greeting "hello again"
        refute taking-a-backup-1 'is of another cluster'
        mv backup.ndjson.gz former.ndjson.gz
        step taking-a-backup-1
    fi
    stop_node host-0 KILL
    ssh root@host-0 'rm -r /var/lib/kadmos
        KADMOS_CLUSTER_INITIALMEMBERS=host-0 KADMOS_PEER_SEEDS=host-0:7400 systemctl enable --now kadmos'
    step_on host-0 restarting-nodes-2
    KADMOS_TOKEN=$first
    step restoring-a-backup-1
    KADMOS_TOKEN=$(< second.token)
    expect hello kadmos get greeting
    keeps_stored_access host-0
done
expect "hello again" kadmos get greeting

echo "== Lose the token named operator"
kadmos token create rescue --allow admin 2> rescue | ssh root@host-0 "cat >> $tokens"
KADMOS_TOKEN=$(grep -oE '[0-9a-f]{64}' rescue)
eventually prints operator kadmos token list
step after-a-lockout-1
step after-a-lockout-2
expect 401 put_as "$(< second.token)" host-0 carts/1
keeps_stored_access host-0
