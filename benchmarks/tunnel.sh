#!/usr/bin/env bash
# Measures what libvirt's tunnel costs a live migration. A paused guest full of random memory migrates between two
# libvirt daemons on this machine: directly by TCP, with QEMU's own TLS, through the tunnel alone, and through the
# tunnel in ssh. The script needs root, and works in namespaces of its own. sshd is only unpacked.
# usage: tunnel.sh [MIB [ROUNDS]]   512 MiB and five rounds by default.
set -euo pipefail
readonly MIB=${1:-512} ROUNDS=${2:-5}
PACKAGES=$(realpath "$(dirname "$0")")/target/sshd
PATH=$PATH:/usr/sbin:/sbin

if [[ -z ${TUNNEL_WORK:-} ]]; then
    work=$(mktemp -d)
    trap 'rm -rf "$work"' EXIT
    mkdir -p "$PACKAGES"
    compgen -G "$PACKAGES/openssh-server*" >/dev/null ||
        (cd "$PACKAGES" && apt-get -qq -o APT::Sandbox::User=root download libwrap0 openssh-server)
    TUNNEL_WORK=$work unshare --net --mount --pid --fork --kill-child --mount-proc "$0" "$@"
    exit
fi
machine=$(realpath "$(dirname "$0")/../examples/tools/src/main/resources/dev/liveset/tools/lab/machine.sh")
cd "$TUNNEL_WORK"
ip link set lo up
for package in "$PACKAGES"/*.deb; do dpkg-deb -x "$package" tree; done
for key in host user; do ssh-keygen -q -t ed25519 -N '' -f $key; done
printf '%s\n' 'ListenAddress 127.0.0.1' "HostKey $PWD/host" "AuthorizedKeysFile $PWD/user.pub" 'StrictModes no' >sshd.conf

# QEMU's certificates go into an /etc that only this script sees.
mkdir overlay
mount -t tmpfs none overlay
mkdir overlay/upper overlay/work
mount -t overlay -o "lowerdir=/etc,upperdir=$PWD/overlay/upper,workdir=$PWD/overlay/work" none /etc
mkdir -p /etc/pki/qemu
openssl req -x509 -newkey rsa:3072 -nodes -subj /CN=pool -keyout ca-key.pem -out /etc/pki/qemu/ca-cert.pem 2>/dev/null
for role in server client; do
    openssl req -x509 -CA /etc/pki/qemu/ca-cert.pem -CAkey ca-key.pem -newkey rsa:3072 -nodes -subj /CN=to \
        -keyout /etc/pki/qemu/$role-key.pem -out /etc/pki/qemu/$role-cert.pem \
        -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE 2>/dev/null
done

sh "$machine" "$PWD/from" from 00000000-0000-4000-8000-000000000001 sleep infinity &
sh "$machine" "$PWD/to" to 00000000-0000-4000-8000-000000000002 sh -ec "
    echo sshd:x:65534:65534::/run/sshd:/bin/false >>/etc/passwd
    mkdir /run/sshd
    ln -s $PWD/to/libvirt-sock /run/libvirt/
    LD_LIBRARY_PATH=$(dirname "$(find "$PWD/tree" -name libwrap.so.0)") exec $PWD/tree/usr/sbin/sshd -D -f $PWD/sshd.conf" &
readonly FROM="qemu+unix:///system?socket=$PWD/from/libvirt-sock" TO="qemu+unix:///system?socket=$PWD/to/libvirt-sock"
readonly SSH="qemu+ssh://root@127.0.0.1/system?keyfile=$PWD/user&no_verify=1&no_tty=1&proxy=native&command=$PWD/ssh"
printf '#!/bin/sh\nexec ssh -F /dev/null -o UserKnownHostsFile=/dev/null -o LogLevel=error "$@"\n' | install /dev/stdin ssh
for uri in "$FROM" "$TO"; do
    timeout 60 sh -c 'until virsh -c "$0" list >/dev/null 2>&1; do sleep .5; done' "$uri"
done

head -c "${MIB}M" /dev/urandom >memory
cat >guest.xml <<END
<domain type='qemu' xmlns:qemu='http://libvirt.org/schemas/domain/qemu/1.0'>
  <name>guest</name>
  <memory unit='MiB'>$((MIB + 16))</memory>
  <os><type arch='x86_64' machine='pc'>hvm</type></os>
  <devices><controller type='usb' model='none'/><memballoon model='none'/></devices>
  <qemu:commandline><qemu:arg value='-device'/><qemu:arg value='loader,file=$PWD/memory,addr=0x1000000,force-raw=on'/></qemu:commandline>
</domain>
END

# usage: measure NAME OPTION... URI   Prints the median of QEMU's own figure, which leaves out the destination's start.
measure() {
    local round
    for ((round = 0; round < ROUNDS; round++)); do
        virsh -q -c "$FROM" create --paused guest.xml >&2
        virsh -q -c "$FROM" migrate --live --p2p guest "${@:2}" >&2
        virsh -q -c "$TO" domjobinfo guest --completed --rawstats | sed -n 's/^memory_bps: //p'
        virsh -q -c "$TO" destroy guest >&2
    done | sort -n | awk -v name="$1" '{ speed[NR] = $1 } END { printf "| %s | %d |\n", name, speed[int((NR + 1) / 2)] / 2^20 }'
}

echo '| The way of the memory | MiB/s |'
echo '|---|---|'
measure 'Direct, in clear' --migrateuri tcp://127.0.0.1 --listen-address 127.0.0.1 "$TO"
measure "QEMU's TLS, two streams" --migrateuri tcp://127.0.0.1 --listen-address 127.0.0.1 --tls \
    --parallel --parallel-connections 2 "$TO"
measure 'Tunnel, without encryption' --tunnelled "$TO"
measure 'Tunnel in ssh' --tunnelled "$SSH"
