#!/usr/bin/env bash
# Measures how long a service has no master after faults and planned work, with Liveset and with Curator's LeaderLatch.
# The script needs root, and works in namespaces of its own. Each process gets a network namespace, on a bridge.
# usage: masters.sh [ROUNDS]   The short events are played three times by default.
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
classes=${BENCHMARKS:-$root/benchmarks/target/benchmarks.jar}
PATH=$PATH:/usr/sbin:/sbin

if [[ -z ${MASTERS_WORK:-} ]]; then
    [[ -n ${BENCHMARKS:-} || -f $classes ]] || (cd "$root" && mvn -q -pl benchmarks -am -DskipTests package)
    work=$(mktemp -d)
    trap 'rm -rf "$work"' EXIT
    MASTERS_WORK=$work unshare --net --mount --pid --fork --kill-child --mount-proc "$0" "$@"
    exit
fi

network() { # NAME SUBNET
    ip link add "$1" type bridge
    ip address add "$2.254/24" dev "$1"
    ip link set "$1" up
    for host in 1 2 3 4; do
        ip netns add "$1$host"
        ip link add "$1$host" type veth peer name eth0 netns "$1$host"
        ip link set "$1$host" master "$1" up
        ip -n "$1$host" address add "$2.$host/24" dev eth0
        ip -n "$1$host" link set eth0 up
        ip -n "$1$host" link set lo up
    done
}

mount -t tmpfs none /run
ip link set lo up
network liveset 10.0.1
network curator 10.0.2
"${JAVA:-java}" -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dstdout.encoding=UTF-8 -Dfile.encoding=UTF-8 \
    -cp "$classes" dev.liveset.quorum.BesideCurator "$MASTERS_WORK" "${1:-3}"
