#!/bin/bash
# Trains the AOT cache: starts a node as the image will, sends it some requests and stops it. The JVM saves the loaded,
# linked and profiled classes in kadmos.aot. Writes the JVM options to java.options and java.flags.
set -euo pipefail

HTTP=8080
MANAGEMENT=9080
PATIENCE_SECONDS=300

# Sends a request and prints the response: ask PORT METHOD PATH [BODY]
ask() {
    local body=${4:-}
    exec 3<> "/dev/tcp/127.0.0.1/$1" || return 1
    printf '%s %s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s' \
        "$2" "$3" "${#body}" "$body" >&3
    cat <&3
    exec 3>&-
}

is_ready() {
    ask "$MANAGEMENT" GET /actuator/health/readiness 2> /dev/null | grep -q '"reason":"ready"'
}

# The command line would override JAVA_TOOL_OPTIONS. The JVM reads a flags file first, so users can override its flags.
sed -n -e 's/^-XX://p' -e 's/^-Xms\(.*\)/MinHeapSize=\1\nInitialHeapSize=\1/p' jvm.options container.options > java.flags

# Lists the class path in full: the JVM uses the cache only with an identical class path, and the order in which *
# expands is unspecified.
{
    echo -XX:Flags=java.flags
    grep -hv -e '^#' -e '^-XX:' -e '^-Xms' jvm.options container.options
    echo "-cp kadmos.jar:$(printf '%s\n' lib/*.jar | paste -sd :)"
} > java.options

# The heap is fixed, because half of a large build machine would turn off compressed pointers, and every small container
# would then reject the cache.
data=$(mktemp -d)
KADMOS_NODE_DATADIR=$data java -Xmx256m -XX:AOTCacheOutput=kadmos.aot @java.options io.kadmos.Kadmos &
node=$!
until is_ready; do
    if [ "$SECONDS" -gt "$PATIENCE_SECONDS" ] || ! kill -0 "$node"; then
        echo "Cannot train the AOT cache: the node did not become ready." >&2
        exit 1
    fi
    sleep 0.2
done

for i in {1..50}; do
    ask "$HTTP" PUT "/kv/training/$i" 'a value'
    ask "$HTTP" GET "/kv/training/$i"
    ask "$HTTP" DELETE "/kv/training/$i"
done > /dev/null

# The command line client needs few libraries, and gets an AOT cache of its own.
echo "-cp $(printf '%s\n' "$PWD"/kadmos.jar "$PWD"/lib/{picocli,jackson-core,spring-boot,spring-core}-[0-9]*.jar \
    | paste -sd :)" > cli.options
java -Xmx64m -XX:+UseSerialGC -XX:AOTCacheOutput=cli.aot -Xlog:disable @cli.options io.kadmos.cli.Cli \
    put training/cli value --json > /dev/null

ask "$HTTP" GET /cluster > /dev/null
ask "$HTTP" GET /cluster/nodes > /dev/null
ask "$MANAGEMENT" GET /actuator/health/liveness > /dev/null
ask "$MANAGEMENT" GET /actuator/prometheus > /dev/null

kill -TERM "$node"
wait "$node" || [ $? -eq 143 ]
test -s kadmos.aot
# The node creates private files, but the image runs as another user.
chmod 444 kadmos.aot cli.aot
