#!/bin/sh
# Installed by Liveset. Refuses to start a VM of the pool without the pool's permit, because the VM may be running on
# another host. It reads only local files: libvirtd waits for it, and calls it before Liveset has started.
name=$1 operation=$2
list=/var/lib/libvirt/liveset-vms
permits=/run/libvirt/liveset
override=/run/libvirt/liveset-allow-$name

case $operation in
    prepare | migrate | restore) ;;
    *) exit 0 ;;
esac

xml=$(cat)
uuid=${xml#*<uuid>}
uuid=${uuid%%</uuid>*}
grep -qsxF -e "$uuid" "$list" || exit 0

is_fresh() { [ -e "$1" ] && [ -n "$(find "$1" -mmin "-$2")" ]; } # FILE MINUTES
use_up() { is_fresh "$1" "$2" && rm -f "$1"; }
announce() { mkdir -p "$permits" && touch "$permits/$uuid.once"; }

# libvirt does not tell 'prepare' why a domain starts, so the call before it leaves a note.
case $operation in
    migrate) announce; exit 0 ;;
    restore) is_fresh "$permits/$uuid.home" 1 && announce; exit 0 ;;
esac

# An offline migration starts nothing. It only writes a definition after its note.
if [ -e "$permits/$uuid.once" ] && [ -n "$(find "/etc/libvirt/qemu/$name.xml" -newer "$permits/$uuid.once" 2>/dev/null)" ]; then
    rm -f "$permits/$uuid.once"
fi
use_up "$permits/$uuid.once" 1 && exit 0
# A running domain starts again when it reverts to a snapshot, or reboots on Xen.
if [ -e "$permits/$uuid.starting" ] || [ -e "$permits/$uuid.running" ]; then
    exit 0
fi
# A stopped domain carries the mark of a run only if it is reverting to a snapshot.
case $xml in
    *urn:liveset:run*) is_fresh "$permits/$uuid.home" 1 && exit 0 ;;
esac
use_up "$override" 10 && exit 0

quoted() {
    case $1 in
        *[!A-Za-z0-9._/-]*) printf "'%s'" "$(printf %s "$1" | sed "s/'/'\\\\''/g")" ;;
        *) printf %s "$1" ;;
    esac
}
printf '%s\n' "$name is protected by Liveset, and may be running on another host. Start it with: liveset vm start $(quoted "$name")" \
    "If the pool is down and the VM runs nowhere, allow one start with: touch $(quoted "$override")" >&2
exit 1
