# The storage of the Debian machines: an NFS server on 10.0.1.253, and an iSCSI disk on 10.0.1.254.
# The NFS server is Linux's own, on one more machine. After "use_ganesha", it is NFS-Ganesha on the real machine.

uses_ganesha() { [[ -e $RUN/ganesha ]]; }

use_ganesha() {
    mkdir -p "$RUN/nfs" "$RUN/ganesha"
    inside ip address add 10.0.1.253/24 dev br1
}

# usage: share COMMAND   Runs the command on the NFS server, in the exported directory. It reads standard input.
share() {
    if uses_ganesha; then (cd "$RUN/nfs" && sh -c "$1"); else remote nas "cd /export/pool && $1"; fi
}

# usage: put FILE   Writes standard input to that file of the share.
put() { share "cat >'$1'"; }

# usage: put_files DIRECTORY FILE...
put_files() {
    local file
    for file in "${@:2}"; do put "$1/${file##*/}" <"$file"; done
}

# usage: on_share COMMAND
on_share() { share "$1" </dev/null; }

# usage: locate_counters GUEST
# Opening a guest's image would make Linux's server recall its delegation, and thereby hide what the steps look for. So
# the counters are read from the server's disk, at the place where its file system has put them.
locate_counters() {
    if uses_ganesha; then
        echo "$RUN/nfs/$1.img 0"
    else
        on_share "sync $1.img && filefrag -e -b512 $1.img" |
            awk -v disk="$RUN/nas.export" '$1 == "0:" { print disk, $4 * 512 }'
    fi >"$RUN/$1.counters"
}

# usage: counter GUEST boots|ticks|clashes   What the guest itself has written to its disk; see guest.s.
counter() {
    local -A offset=([boots]=512 [ticks]=516 [clashes]=520)
    local file start
    read -r file start <"$RUN/$1.counters"
    od -An -tu4 -j"$((start + offset[$2]))" -N4 "$file" | tr -d ' '
}

start_linux_server() {
    local boots=0
    [[ -e $RUN/nas.export ]] || mke2fs -q -t ext4 -E lazy_itable_init=0,lazy_journal_init=0 "$RUN/nas.export" 512M >/dev/null
    [[ ! -e $RUN/nas.console ]] || boots=$(boots_of nas)
    power_on nas -m 512 -drive "file=$RUN/nas.export,format=raw,if=virtio,cache=unsafe"
    await_boot nas "$boots"
}

# Servers on the real machine get their own /run, so that they cannot meet one of its services.
in_private_run() {
    { echo "mount -t tmpfs none /run && mkdir /run/tgtd /run/rpcbind && cd '$RUN'" && cat; } |
        inside unshare --mount sh -e >>"$RUN/storage.log" 2>&1
}

# The lease and the grace period are those of Linux's defaults.
start_ganesha() {
    cat >"$RUN/ganesha.conf" <<END
NFS_CORE_PARAM { Protocols = 3, 4; Enable_NLM = false; Enable_RQUOTA = false; Mount_Path_Pseudo = true; }
NFSv4 { Lease_Lifetime = $LEASE; Grace_Period = $LEASE; RecoveryRoot = "$RUN/ganesha"; Only_Numeric_Owners = true; }
EXPORT { Export_Id = 1; Path = "$RUN/nfs"; Pseudo = /export/pool; Access_Type = RW; Squash = No_Root_Squash;
         SecType = sys; Attr_Expiration_Time = 0; FSAL { Name = VFS; } }
END
    in_private_run <<'END'
setsid rpcbind -f & echo $! >rpcbind.pid
timeout 10 sh -c 'until rpcinfo -p; do sleep .1; done'
setsid ganesha.nfsd -F -f ganesha.conf -L "$PWD/ganesha.log" -p /run/ganesha.pid & echo $! >ganesha.pid
END
}

start_iscsi() {
    truncate -s 64M "$RUN/lun"
    in_private_run <<'END'
setsid tgtd -f --iscsi portal=10.0.1.254:3260 & echo $! >tgtd.pid
for try in 1 2 3 4 5 6 7 8 9; do
    sleep 1
    tgtadm --mode target --op new --tid 1 -T iqn.2026-01.test.pool:storage && break
done
tgtadm --mode logicalunit --op new --tid 1 --lun 1 -b "$PWD/lun"
tgtadm --mode target --op bind --tid 1 -I ALL
END
}

start_storage() {
    start_iscsi
    if uses_ganesha; then start_ganesha; else start_linux_server; fi
}

stop_storage() {
    power_off nas
    end_process ganesha
    end_process rpcbind
    end_process tgtd
}
