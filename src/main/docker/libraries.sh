#!/bin/sh
# Copies the runtime libraries into a directory. Of the native libraries of RocksDB and Conscrypt only those
# for this machine are kept, as files next to the jars, so that nothing is unpacked at startup.
# Usage: libraries.sh DIRECTORY
set -eu

lib=$1
case "$(uname -m)" in
    x86_64) native=librocksdbjni-linux64.so ;;
    *) native=librocksdbjni-linux-$(uname -m).so ;;
esac

sh mvnw -B -ntp -q dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$lib"

unpacked=$(mktemp -d)
rocksdb=$(echo "$lib"/rocksdbjni-*.jar)
cd "$unpacked"
jar --extract --file "$rocksdb"
mv "$native" "$lib/librocksdbjni.so"
rm librocksdbjni-*
jar --create --file "$rocksdb" --manifest META-INF/MANIFEST.MF org
rm -r ./*

conscrypt=$(echo "$lib"/conscrypt-*.jar)
jar --extract --file "$conscrypt"
for file in META-INF/native/*-linux-"$(uname -m | sed 's/aarch64/aarch_64/')".so; do
    [ ! -f "$file" ] || mv "$file" "$lib"
done
jar --create --file "$conscrypt" --manifest META-INF/MANIFEST.MF org
rm -r "$unpacked"
