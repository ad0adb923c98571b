#!/usr/bin/env bash
# Measures failovers on three emulated machines, first with Liveset and then with Pacemaker, Corosync and SBD. Takes
# about a quarter of an hour on two idle cores. The packages are only unpacked, into a disk for those machines.
# usage: failover.sh [ROUNDS]
set -euo pipefail
cd "$(dirname "$0")/.."

readonly PEER=$PWD/io-native/target/pacemaker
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

.ci/guest
[[ -f $PEER/usr.img ]] || make_disk
mvn -q -Pe2e verify -pl examples -am -Dit.test=BesidePacemakerE2E -Dfailsafe.failIfNoSpecifiedTests=false \
    -Dliveset.rounds="${1:-3}"
cat examples/target/machines/beside-pacemaker.txt
