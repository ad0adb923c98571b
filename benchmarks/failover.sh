#!/usr/bin/env bash
# Measures failovers on three emulated machines with Liveset and with Pacemaker, Corosync and SBD, both on defaults and
# both tuned. Two rounds take about 20 minutes on two idle cores. The packages are only unpacked, into a disk for those
# machines.
# usage: failover.sh [ROUNDS]
set -euo pipefail
cd "$(dirname "$0")/.."

readonly PEER=$PWD/io-native/target/pacemaker
readonly RESULTS=examples/target/machines/beside-pacemaker.txt
PATH=$PATH:/usr/sbin:/sbin

make_disk() (
    rm -rf "$PEER"
    mkdir -p "$PEER/packages/partial" "$PEER/tree"
    cd "$PEER"
    # With an empty list of installed packages, apt downloads every dependency.
    : >status
    apt-get install -qq -y --download-only --no-install-recommends -o Dir::State::status="$PEER/status" \
        -o Dir::Cache::archives="$PEER/packages" -o Debug::NoLocking=1 -o APT::Sandbox::User="$(id -un)" \
        pacemaker pacemaker-cli-utils corosync sbd >/dev/null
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
    awk '{ row = $2 " " $3; rows[row]; cuts[$1, row]++; call[$1, row] += $4; write[$1, row] += $5 }
        function mean(sum, product) { return sum[product, row] / cuts[product, row] }
        END {
            for (row in rows) if (cuts["Liveset", row] && cuts["Pacemaker", row])
                printf "%s: Liveset %.1f / %.1f, Pacemaker %.1f / %.1f, ratio of the start calls %.2f\n", row,
                    mean(call, "Liveset"), mean(write, "Liveset"), mean(call, "Pacemaker"), mean(write, "Pacemaker"),
                    mean(call, "Liveset") / mean(call, "Pacemaker")
        }' | sort
}

.ci/guest
[[ -f $PEER/usr.img ]] || make_disk
rm -f "$RESULTS"
status=0
mvn -q -Pe2e verify -pl examples -am -Dit.test=BesidePacemakerE2E -Dfailsafe.failIfNoSpecifiedTests=false \
    -Dliveset.rounds="${1:-2}" || status=$?
echo "Seconds from a power cut until the start call, and until the VM's first write:"
sort "$RESULTS"
summarize <"$RESULTS"
exit "$status"
