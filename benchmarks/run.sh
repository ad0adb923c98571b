#!/bin/sh
# Runs the JMH benchmarks on the JVM that is `java` (or $JAVA), and prints their table and the C baseline.
# usage: run.sh [JMH-ARGUMENT...]
set -e
here=$(cd "$(dirname "$0")" && pwd)
target=$here/target
[ -f "$target/benchmarks.jar" ] || (cd "$here/.." && mvn -q -pl benchmarks -am -DskipTests package)
gcc -O3 -march=native -Wall -Wextra -o "$target/section" "$here/src/main/c/section.c" -lcrypto
echo "JMH writes its progress and errors to $target/jmh.log" >&2
"${JAVA:-java}" -jar "$target/benchmarks.jar" -prof gc -foe true -rf text -rff "$target/jmh.txt" "$@" >"$target/jmh.log" 2>&1
cat "$target/jmh.txt"
printf '\nThe sections in C:\n'
"$target/section"
