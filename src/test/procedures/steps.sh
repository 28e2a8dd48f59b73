# shellcheck shell=bash
# Runs the steps that ProceduresIT has taken from the guide.

steps=$PWD/steps

fail() {
    echo "FAILED: $*"
    cat "$steps/output"
    tail -n 8 "$steps"/../host-*.log
    exit 1
}

text() {
    cat "$steps/$1"
}

# Whether the last output has the lines that the page shows after a step, in their order.
has_expected_output() {
    local line expected found=0
    mapfile -t expected < "$steps/$1.expected"
    while IFS= read -r line || [ -n "$line" ]; do
        local pattern=${expected[found]:-}
        # shellcheck disable=SC2053 # an ellipsis matches any text
        [[ -z $pattern || $line != $(sed 's/[][*?\\]/\\&/g; s/…/*/g' <<< "$pattern") ]] || found=$((found + 1))
    done < "$steps/output"
    [ "$found" = "${#expected[@]}" ]
}

# step NAME [FROM TO]: runs a step in this shell, optionally with one text replaced, and confirms its question.
step() {
    local commands
    commands=$(text "$1")
    eval "${commands//${2:-}/${3:-}}" > "$steps/output" 2>&1 <<< y
    sed -i 's|\[y/N\] |&\n|' "$steps/output" # a terminal would echo the end of the line
    has_expected_output "$1" || fail "$1 has another output"
    echo "passed: $1"
}

step_on() {
    ssh "root@$1" "$(text "$2")" > "$steps/output" 2>&1
    has_expected_output "$2" || fail "$2 has another output on $1"
    echo "passed: $2"
}

# Like a reader, this looks only at the output of a check.
holds() {
    (eval "$(text "$1")") > "$steps/output" 2>&1 < /dev/null || true
    has_expected_output "$1"
}

eventually() {
    local end=$((SECONDS + 300))
    until "$@"; do
        [ $SECONDS -lt $end ] || fail "never happened: $*"
        sleep 1
    done
}

verify() {
    eventually holds "$1"
    echo "passed: $1"
}

# refute NAME TEXT: waits until a check fails with this text in its output.
refute() {
    eventually fails_with "$@"
    echo "failed as it must: $1"
}

fails_with() {
    ! holds "$1" && grep -q -e "$2" "$steps/output"
}

# prints TEXT COMMAND...
prints() {
    "${@:2}" > "$steps/output" 2>&1 || true
    grep -q -e "$1" "$steps/output"
}

expect() {
    prints "$@" || fail "${*:2} does not print $1"
}

# replication_times_out TEXT: whether the wait for full replication, without any time, fails with this text.
replication_times_out() {
    prints 'exit code 4' eval "$(text waiting-for-full-replication-1 | sed 's/3600/0/') || echo exit code \$?" \
        && grep -q -e "$1" "$steps/output"
}

trap 'fail "line $LINENO: $BASH_COMMAND" >&9' ERR
exec 9>&1
