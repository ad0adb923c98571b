#!/usr/bin/env bash
# Prints what bursts of work cost, and then each call of Pool and each command in a small and in a large pool.
# usage: calls.sh [VMS]     The large pool has 10,000 VMs unless you give fewer.
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
target=$root/examples/target
vms=${1:-10000}
[ -f "$target/liveset.jar" ] || (cd "$root" && mvn -q -pl examples -am -DskipTests package)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

part() { # HEAP PART VMS
    "${JAVA:-java}" -Xmx"$1" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dslf4j.internal.verbosity=error \
        -cp "$target/liveset.jar:$target/test-classes" dev.liveset.calls.CallCosts "$work/$2-$3" "$2" "$3"
}

printf '| Work | CPU, s | Elapsed, s | Outcome |\n|---|---|---|---|\n'
part 1g import $((vms * 99 / 1000))
part 1g import $((vms * 99 / 100))
part 2g start $((vms * 99 / 100))
part 1g protect $((vms / 10))
part 256m readers "$vms"
part 4g kit "$vms"

part 2g calls 10 >"$work/small"
part 2g calls "$vms" >"$work/large"
printf '\n| Call | CPU with 10 VMs, ms | With %s | Elapsed with %s, ms | Outcome |\n|---|---|---|---|---|\n' "$vms" "$vms"
paste "$work/small" "$work/large" | sort -t $'\t' -k6,6nr | awk -F '\t' '{ print "| " $1 " | " $2 " | " $6 " | " $7 " | " $8 " |" }'
