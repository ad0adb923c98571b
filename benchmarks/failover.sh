#!/usr/bin/env bash
# Measures failovers on three emulated machines with Liveset and with Pacemaker, Corosync and SBD, both on defaults and
# both tuned. The defaults run on a block device, and on a Linux NFS server. A round cuts the master and another host, and
# takes about twenty minutes on two idle cores. The packages are only unpacked, into a disk for those machines.
# usage: failover.sh [ROUNDS [SET-UP [TIMINGS]]]
# By default: five rounds, both set-ups (Default and Tuned), and the timings of "pool create" as Liveset's default.
set -euo pipefail
cd "$(dirname "$0")/.."

readonly PEER=$PWD/io-native/target/pacemaker
readonly RESULTS=examples/target/machines/beside-pacemaker.txt
readonly LOG=$PWD/benchmarks/target/failover.log
PATH=$PATH:/usr/sbin:/sbin

make_disk() (
    rm -rf "$PEER"
    mkdir -p "$PEER/packages/partial" "$PEER/tree"
    cd "$PEER"
    # With an empty list of installed packages, apt downloads every dependency.
    : >status
    apt-get install -qq -y --download-only --no-install-recommends -o Dir::State::status="$PEER/status" \
        -o Dir::Cache::archives="$PEER/packages" -o Debug::NoLocking=1 -o APT::Sandbox::User="$(id -un)" \
        pacemaker pacemaker-cli-utils corosync sbd qemu-utils util-linux >/dev/null
    for package in packages/*.deb; do
        dpkg-deb -x "$package" tree
    done
    cp -a --remove-destination tree/lib/x86_64-linux-gnu tree/usr/lib/
    mkdir -p tree/usr/lib/ocf/resource.d/test
    ln -s /vm-agent tree/usr/lib/ocf/resource.d/test/vm
    mke2fs -q -t ext4 -O ^has_journal -m 0 -d tree/usr usr.new "$(($(du -sm tree/usr | cut -f1) + 64))M" >/dev/null
    mv usr.new usr.img
    rm -rf packages status tree
)

# Reads lines of product, set-up, victim, seconds until the start call, and seconds until the first write.
summarize() {
    echo '| Power cut | Cuts | Liveset | Pacemaker | Ratio of the start calls | Ratio of the first writes |'
    echo '|---|---|---|---|---|---|'
    awk 'function insert(values, key, count, value) {
            for (; count > 1 && values[key, count - 1] > value; count--) values[key, count] = values[key, count - 1]
            values[key, count] = value
        }
        function median(values, product,    key) {
            key = product " " row
            return (values[key, int((cuts[key] + 1) / 2)] + values[key, int(cuts[key] / 2) + 1]) / 2
        }
        { rows[$2 " " $3]; key = $1 " " $2 " " $3; insert(call, key, ++cuts[key], $4 + 0); insert(write, key, cuts[key], $5 + 0) }
        END {
            for (row in rows) if (cuts["Liveset " row] && cuts["Pacemaker " row])
                printf "| %s | %d / %d | %.1f / %.1f | %.1f / %.1f | %.2f | %.2f |\n", row, cuts["Liveset " row], cuts["Pacemaker " row],
                    median(call, "Liveset"), median(write, "Liveset"), median(call, "Pacemaker"), median(write, "Pacemaker"),
                    median(call, "Liveset") / median(call, "Pacemaker"), median(write, "Liveset") / median(write, "Pacemaker")
        }' | sort
}

mkdir -p "${LOG%/*}"
trap '(($? == 0)) || echo "The benchmark has failed; see $LOG" >&2' EXIT
.ci/guest >"$LOG" 2>&1
[[ $PEER/usr.img -nt benchmarks/failover.sh ]] || make_disk >>"$LOG" 2>&1
rm -f "$RESULTS"
status=0
mvn -q -Pe2e verify -pl examples -am -Dit.test="BesidePacemakerE2E#*${2:-With}*" -Dfailsafe.failIfNoSpecifiedTests=false \
    -Dliveset.rounds="${1:-5}" ${3:+"-Dliveset.timings=$3"} >>"$LOG" 2>&1 || status=$?
echo "Median seconds from a power cut until the start call / until the VM's first write. $RESULTS lists each cut."
summarize <"$RESULTS"
exit "$status"
