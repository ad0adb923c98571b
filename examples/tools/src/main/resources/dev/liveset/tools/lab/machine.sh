#!/bin/sh
# machine.sh DIRECTORY NAME UUID COMMAND...
# A machine of the lab: processes, mounts, a host name and a libvirtd of its own. It lives as long as the command; when either
# this process or the command ends, everything in the machine ends at once, as by a cut of its power.
set -eu
if [ "$1" != inside ]; then
    exec unshare --mount --uts --pid --fork --kill-child --mount-proc sh "$0" inside "$@"
fi
directory=$2 name=$3 uuid=$4
shift 4

hostname "$name"
mount --make-rprivate /
mkdir -p "$directory/etc"
cat >"$directory/etc/libvirtd.conf" <<END
unix_sock_dir = "$directory"
unix_sock_rw_perms = "0700"
auth_unix_rw = "none"
auth_unix_ro = "none"
host_uuid = "$uuid"
log_outputs = "3:file:$directory/libvirtd.log"
END
cat >"$directory/etc/qemu.conf" <<END
user = "root"
group = "root"
swtpm_user = "root"
swtpm_group = "root"
dynamic_ownership = 0
remember_owner = 0
security_driver = "none"
namespaces = []
cgroup_controllers = []
stdio_handler = "file"
END

# A boot empties /run; the rest stays with the machine, as on a disk of its own.
mount -t tmpfs tmpfs /run
mkdir /run/libvirt
mount --bind "$directory/etc" /etc/libvirt
for place in lib log cache; do
    mkdir -p "$directory/$place" "/var/$place/libvirt"
    mount --bind "$directory/$place" "/var/$place/libvirt"
done
mkdir -p /var/log/libvirt/qemu

# libvirtd does not start without this user, which only the package with its service makes.
for file in passwd group; do
    { grep -v '^libvirt-qemu:' /etc/$file && sed -n 's/^root:/libvirt-qemu:/p' /etc/$file; } >"$directory/$file"
    mount --bind "$directory/$file" /etc/$file
done

# Started again when it ends, as a service is.
while true; do
    libvirtd || sleep 0.2
done </dev/null >"$directory/libvirtd.out" 2>&1 &
exec 3<&0
"$@" <&3 &
wait $!
