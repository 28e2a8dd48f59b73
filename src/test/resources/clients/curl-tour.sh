#!/bin/bash
# The part of ProxyScenarioIT that uses curl. Sends requests for keys below PREFIX to URL, and writes their results to the
# file "results", without what differs between runs. ENCODING is --compressed or --no-compressed. NODE is the node's URL.
set -euo pipefail

kv=$URL/kv/$PREFIX
text=(-H 'Content-Type: text/plain')
lines=(-H 'Content-Type: application/x-ndjson')
chunked=(-H 'Transfer-Encoding: chunked' -H 'Expect:')

fail() {
    echo "Failed: $*" >&2
    exit 1
}

client() {
    curl -sS --noproxy '*' --globoff --max-time 120 "$ENCODING" "$@"
}

node() {
    curl -fsS --noproxy '*' --globoff --max-time 120 "$@"
}

# Removes the prefixes, versions, times and fencing tokens.
normalize() {
    LC_ALL=C sed -E "s#/kadmos/#/#g; s#$PREFIX#PREFIX#g; s#[0-9a-f]{32}#VERSION#g; s#[0-9-]{10}T[0-9:.]+Z#TIME#g
        s#[A-Z][a-z]{2}, [0-9A-Za-z :]{20} GMT#TIME#g; s#(\"fence[A-Za-z]*\":\"?)[0-9]+#\1#g"
}

# header NAME: prints a header of the last response.
header() {
    sed -n "s/^$1: *\(.*\)\r$/\1/Ip" headers
}

# send NAME STATUS CURL_ARGUMENT...: sends a request that must get this status. Leaves the response in "headers" and
# "body", and its duration in $seconds.
send() {
    local status
    : > body
    client -D headers -o body -w '%{http_code} %{time_total}\n' "${@:3}" > outcome || fail "$1"
    read -r status seconds < outcome
    [ "$status" = "$2" ] || fail "$1: the status is $status, not $2: $(head -c 500 body)"
}

# request NAME STATUS CURL_ARGUMENT...: like send, and prints the result.
request() {
    local encoding=
    send "$@"
    [ "$ENCODING" = --compressed ] || encoding=$(header Content-Encoding)
    echo "$1: $2 $(header Content-Type) $encoding $(header Content-Range) $(header Kadmos-Version | normalize)" \
        "$(normalize < body | cksum)"
}

has_waited() {
    [ "${seconds%.*}" -ge 1 ] || fail "$1 has returned after $seconds s"
}

# await PATTERN FILE
await() {
    for _ in {1..1200}; do
        ! grep -qs "$1" "$2" || return 0
        sleep 0.1
    done
    fail "$2 lacks $1"
}

odd_keys() {
    local key
    for key in x/y x//y x/%2F/y x/ a%252Fb 100%25 'a+b;c=d' a%20b q%3Fx%23y back%5Cslash %C3%A9%F0%9D%84%9E ... \
        a:b@c,d; do
        request "put $key" 201 -X PUT "${text[@]}" --data-binary "$key" "$kv/odd/$key"
        request "get $key" 200 "$kv/odd/$key"
        [ "$(node "$NODE/kv/$PREFIX/odd/$key")" = "$key" ] || fail "$key has reached another key"
    done
    request listing 200 "$URL/kv/?prefix=$PREFIX/odd/&values"
    request 'streamed listing' 200 -H 'Accept: application/x-ndjson' "$URL/kv/?prefix=$PREFIX/odd/x//"
}

conditions() {
    local etag version
    request create 201 -T small "${text[@]}" -H 'If-None-Match: *' "$kv/text"
    request 'create again' 412 -T small "${text[@]}" -H 'If-None-Match: *' "$kv/text"
    request read 200 "$kv/text"
    etag=$(header ETag)
    version=$(header Kadmos-Version)
    send revalidate 304 -H "If-None-Match: $etag" "$kv/text"
    if [ "$etag" != "\"$version\"" ]; then # a proxy has changed the tag, and the node must say so
        send 'changed tag' 412 -T small -H "If-Match: $etag" "$kv/text"
        grep -q 'proxy that compresses' body || fail "the 412 for $etag has no explanation"
    fi
    request replace 204 -T small "${text[@]}" -H "If-Match: \"$version\"" "$kv/text"
    request 'stale delete' 412 -X DELETE -H "If-Match: \"$version\"" "$kv/text"
    request 'stale tag' 200 -H "If-None-Match: $etag" "$kv/text"
    request transaction 412 "$URL/txn" --json \
        "{\"if\":[{\"key\":\"$PREFIX/text\",\"ifMatch\":\"$version\"}],\"else\":[{\"get\":\"$PREFIX/text\"}]}"
}

values() {
    local file version
    gzip -nk small large
    for file in small.gz large.gz; do
        request "put $file" 201 -T "$file" "${text[@]}" -H 'Content-Encoding: gzip' "$kv/$file"
        request "get $file" 200 "$kv/$file"
        request "get $file as stored" 200 "$kv/$file?keepEncoded"
        cmp body "$file"
    done
    request 'put large' 201 -T large "${text[@]}" "$kv/large"
    request 'put large in chunks' 204 -T large "${text[@]}" "${chunked[@]}" "$kv/large"
    request 'get large' 200 "$kv/large"
    cmp body large
    version=$(header Kadmos-Version)
    request range 206 -r 1000-99999 -H "If-Range: \"$version\"" "$kv/large"
    request 'range of another version' 200 -r 1000-99999 -H 'If-Range: "other"' "$kv/large"
    for file in large large.gz; do
        head -c 100000 "$file" > resumed
        client -f --no-compressed -C - -o resumed "$kv/$file"
        cmp resumed "$file"
    done
}

# A proxy must not end the body of a client that has left as if it were complete.
interrupted_upload() {
    local status=0
    client --max-time 1 --limit-rate 100K -T large "${text[@]}" "${chunked[@]}" "$kv/interrupted" 2> errors || status=$?
    [ $status = 28 ] || fail "the upload did not time out: $(cat errors)"
    request 'interrupted upload' 404 "$kv/interrupted?wait=1s"
}

# The batch has 1,000 puts of 2 KB, and is so slow that its first results are ready long before its end.
batches() {
    local name
    for name in sized chunked; do
        awk -v prefix="$PREFIX/$name/" 'BEGIN { for (i = 1000; i < 2000; i++) {
            text = ""; for (j = 0; j < 500; j++) text = text i
            printf "{\"put\":\"%s%d\",\"text\":\"%s\"}\n", prefix, i, text } }' > "$name.ndjson"
    done
    request batch 200 "${lines[@]}" --data-binary @sized.ndjson "$URL/kv/"
    request 'chunked batch' 200 "${lines[@]}" "${chunked[@]}" --limit-rate 1M --data-binary @chunked.ndjson "$URL/kv/"
    has_keys_of_batch sized
    has_keys_of_batch chunked
    sed 's/"put"/"get"/; s/,"text".*/}/' chunked.ndjson > gets.ndjson
    request 'chunked batch of gets' 200 "${lines[@]}" "${chunked[@]}" --data-binary @gets.ndjson "$URL/kv/"
}

# has_keys_of_batch FOLDER: the node must have exactly the keys and values of the first batch in this folder.
has_keys_of_batch() {
    node -H 'Accept: application/x-ndjson' "$NODE/kv/?prefix=$PREFIX/$1/&values" |
        jq -c '{put: .key, text: (.value | @base64d)}' > stored
    sed "s#/sized/#/$1/#" sized.ndjson | cmp - stored || fail "$1 has other keys or values; $(wc -l < stored) keys"
}

# A node runs one export and one import at a time, so concurrent tours take turns.
imports() {
    flock 9
    send export 200 --retry 10 "$URL/cluster/export?prefix=$PREFIX/sized/"
    sed 's#/sized/#/imported/#' body > first.ndjson
    sed 's#/sized/#/imported-in-chunks/#' body > second.ndjson
    request import 200 "${lines[@]}" --data-binary @first.ndjson "$URL/cluster/import"
    request 'chunked import' 200 "${lines[@]}" "${chunked[@]}" --limit-rate 4M --data-binary @second.ndjson \
        "$URL/cluster/import"
    has_keys_of_batch imported
    has_keys_of_batch imported-in-chunks
} 9> ../imports.lock

# long_polls NAME URL: the URL must name the key "watched/a" or its snapshot, and end with "?" or "&".
long_polls() {
    local poll=(--etag-compare "$1.etag" --etag-save "$1.etag") waiting
    request "$1" 200 "${poll[@]}" "$2wait=100s"
    send "unchanged $1" 304 "${poll[@]}" "$2wait=1s"
    has_waited "the long poll of a $1"
    request "changed $1" 200 "${poll[@]}" "$2wait=100s" &
    waiting=$!
    node -T small "${text[@]}" "$NODE/kv/$PREFIX/watched/a"
    wait $waiting
}

watching() {
    local stream
    request 'absent key' 404 --etag-compare absent.etag --etag-save absent.etag "$kv/watched/a?wait=1s"
    has_waited 'the long poll of an absent key'
    node -T small "${text[@]}" "$NODE/kv/$PREFIX/watched/a"
    long_polls key "$kv/watched/a?"
    long_polls snapshot "$URL/kv/?prefix=$PREFIX/watched/&values&consistency=snapshot&"

    curl -sSN --noproxy '*' --max-time 300 "$ENCODING" "$URL/kv/?prefix=$PREFIX/watched/&follow&initial" > events &
    stream=$!
    await '^event: synced' events
    node -X DELETE "$NODE/kv/$PREFIX/watched/a"
    await '^event: delete' events
    kill $stream
    grep '^event' events | awk '!seen[$0]++' # a state may be repeated
}

locks() {
    local waiting
    request lock 200 -X LOCK "${text[@]}" -d first "$kv/lock?ttl=1h"
    request 'taken lock' 423 -X LOCK "${text[@]}" -d second "$kv/lock?ttl=1h&wait=1s"
    has_waited 'the waiter for a lock'
    request 'foreign unlock' 423 -X UNLOCK "${text[@]}" -d second "$kv/lock"
    request 'awaited lock' 200 -X LOCK "${text[@]}" -d second "$kv/lock?ttl=1h&wait=100s" &
    waiting=$!
    client -f -X UNLOCK "${text[@]}" -d first "$kv/lock"
    wait $waiting
    request unlock 200 -X UNLOCK "${text[@]}" -d second "$kv/lock"
}

webdav() {
    local dav=$URL/dav/$PREFIX-files
    request mkcol 201 -X MKCOL "$dav/"
    request 'put file' 201 -T small "$dav/a%20b.txt"
    request copy 201 -X COPY -H "Destination: $dav/100%25.txt" "$dav/a%20b.txt"
    request move 201 -X MOVE -H "Destination: $dav/%C3%A9.txt" "$dav/a%20b.txt"
    request propfind 207 -X PROPFIND -H 'Depth: 1' "$dav/"
    request 'get file' 200 "$dav/%C3%A9.txt"
    request 'delete folder' 204 -X DELETE "$dav/"
    request 'deleted file' 404 "$dav/100%25.txt"
}

exec > results
seq 1000 > small
seq 400000 > large
odd_keys
conditions
values
interrupted_upload
batches
imports
watching
locks
webdav
