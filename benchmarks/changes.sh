#!/usr/bin/env bash
# Compares the CPU time of a change in a large pool with that of another release. Both pools run, and take turns.
# usage: changes.sh OTHER_JAR [VMS [TURNS [SETTINGS]]]     SETTINGS are added to each VM of this release's pool.
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
target=$root/examples/target
other=$(realpath "${1:?usage: changes.sh OTHER_JAR [VMS [TURNS [SETTINGS]]]}")
vms=${2:-10000}
turns=${3:-11}
[ -f "$target/liveset.jar" ] || (cd "$root" && mvn -q -pl examples -am -DskipTests package)
work=$(mktemp -d)
pids=()
trap 'kill -KILL "${pids[@]}" 2>/dev/null; wait 2>/dev/null; rm -rf "$work"' EXIT

pool() { # NAME JAR SETTINGS
    mkdir "$work/$1"
    mkfifo "$work/$1.in" "$work/$1.out"
    "${JAVA:-java}" -Xmx2g -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dslf4j.internal.verbosity=error \
        -cp "$2:$target/test-classes" dev.liveset.calls.ChangeCost "$work/$1" "$vms" "$3" \
        <"$work/$1.in" >"$work/$1.out" &
    pids+=($!)
}

pool other "$other" ""
pool this "$target/liveset.jar" "${4:-}"
exec 3>"$work/other.in" 4<"$work/other.out" 5>"$work/this.in" 6<"$work/this.out"
read -r _ <&4
read -r _ <&6

printf '| Turn | Other release, ms | This one, ms | Ratio |\n|---|---|---|---|\n'
for turn in $(seq "$turns"); do
    echo >&3
    read -r before <&4
    echo >&5
    read -r now <&6
    awk "BEGIN { printf \"| $turn | $before | $now | %.2f |\\n\", $now / $before }"
done
