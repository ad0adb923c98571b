#!/bin/sh
# Prints the tables of statefile cycles and host sections beside C, for the JVM that is `java` (or $JAVA). Needs gcc and
# libssl-dev. usage: ratios.sh [ROUNDS [CONTENDER...]]   The contenders are codec and twin.
set -e
here=$(cd "$(dirname "$0")" && pwd)
target=$here/target
[ -f "$target/benchmarks.jar" ] || (cd "$here/.." && mvn -q -pl benchmarks -am -DskipTests package)
gcc -O3 -march=native -Wall -Wextra -o "$target/section" "$here/src/main/c/section.c" -lcrypto
[ $# -gt 0 ] || set -- 5

# Each of JMH's JVMs prints the start-up warnings of SLF4J and Chronicle.
table() {
    "${JAVA:-java}" -cp "$target/benchmarks.jar" "$@" 2>"$target/ratios.log" || {
        cat "$target/ratios.log" >&2
        exit 1
    }
}

table dev.liveset.codec.CycleRatios "$target/section"
table dev.liveset.codec.CodecRatios "$target/section" "$@"
