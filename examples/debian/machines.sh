# Up to three Debian machines under QEMU, and their storage (see nas.sh), all in one network namespace.
# The pool uses 10.0.0.N and the storage 10.0.1.N. The test logs in through 10.0.2.N, which is never unplugged.

readonly MACHINES=(alpha beta gamma)
readonly HOSTS=("${MACHINES[@]:0:${LIVESET_DEBIAN_HOSTS:-3}}")
declare -rA NUMBER=([alpha]=1 [beta]=2 [gamma]=3 [nas]=253)
readonly NETNS=liveset-debian
readonly RUN=$WORK/run
# The default of Linux's NFS server, in seconds.
readonly LEASE=90

inside() { ip netns exec $NETNS "$@"; }

# A pid file counts only while its process lives in our namespace.
is_alive() { [[ -s $RUN/$1.pid && $(ip netns identify "$(<"$RUN/$1.pid")" 2>/dev/null) == "$NETNS" ]]; }

is_off() { ! is_alive "$1"; }

end_process() {
    if is_alive "$1"; then kill -9 "$(<"$RUN/$1.pid")"; fi
    while is_alive "$1"; do sleep .1; done
    rm -f "$RUN/$1.pid"
}

# usage: remote HOST COMMAND...   All commands share one connection, because a login takes seconds.
remote() {
    inside ssh -F /dev/null -i "$WORK/key" -o IdentitiesOnly=yes -o IdentityAgent=none -o BatchMode=yes -o LogLevel=error \
        -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o ConnectTimeout=60 -o ServerAliveInterval=5 \
        -o ServerAliveCountMax=12 -o ControlMaster=auto -o ControlPersist=600 -o "ControlPath=$RUN/$1.ssh" \
        "root@10.0.2.${NUMBER[$1]}" "${@:2}"
}

# Without this, the connection to a machine that was reset would take a minute to time out.
hang_up() { ssh -F /dev/null -S "$RUN/$1.ssh" -O exit "$1" 2>/dev/null || rm -f "$RUN/$1.ssh"; }

# usage: cable HOST network|storage on|off
cable() {
    echo "set_link $2 $3" | socat - "UNIX-CONNECT:$RUN/$1.monitor" >/dev/null
}

# How often the machine's kernel has booted. The script reads the console, so this works while the machine is down.
boots_of() { grep -c 'machine boots' "$RUN/$1.console" || true; }

power_off() {
    hang_up "$1"
    end_process "$1"
}

# usage: power_on HOST [QEMU-OPTION...]
power_on() {
    local host=$1 n=${NUMBER[$1]} cards=() names=(network storage test) i kernel
    kernel=$WORK/$(<"$RUN/kernel")
    # These options only make the emulated machine faster. With norandmaps, QEMU translates each library just once.
    local fast="audit=0 norandmaps cryptomgr.notests tsc=reliable clocksource=tsc nowatchdog preempt=none
        8250.nr_uarts=1 systemd.show_status=error init_on_alloc=0 mitigations=off no_timer_check
        modprobe.blacklist=iTCO_wdt,lpc_ich,i2c_i801,ahci,psmouse,pcspkr,drm,kvm_amd"
    for i in 0 1 2; do
        cards+=(-netdev "tap,id=net$i,ifname=$host$i,script=no,downscript=no"
            -device "virtio-net-pci,id=${names[i]},netdev=net$i,mac=52:54:00:00:0$i:$(printf %02x "$n"),romfile=")
    done
    hang_up "$host"
    [[ -e $RUN/$host.qcow2 ]] || qemu-img create -q -f qcow2 -F raw -b "$WORK/debian.img" "$RUN/$host.qcow2"
    # One CPU only: with two, the JVM crashes in its compiled code under QEMU 7.2.
    inside qemu-system-x86_64 -name "$host" -uuid "00000000-0000-4000-8000-000000000$((100 + n))" -nodefaults -display none \
        -daemonize -pidfile "$RUN/$host.pid" -machine q35 -accel tcg,tb-size=512 -cpu qemu64 -smp 1 -m 1536 \
        -kernel "$kernel.vmlinux" -initrd "$kernel.initrd" -append "root=/dev/vda ro host=$host number=$n console=ttyS0
            loglevel=4 net.ifnames=0 systemd.default_timeout_start_sec=300 $fast" \
        -drive "file=$RUN/$host.qcow2,if=virtio,cache=unsafe" -device virtio-rng-pci "${cards[@]}" \
        -device i6300esb -global ICH9-LPC.noreboot=true -action watchdog=reset \
        -chardev "file,id=console,path=$RUN/$host.console,append=on" -serial chardev:console \
        -monitor "unix:$RUN/$host.monitor,server=on,wait=off" "${@:2}"
}

make_networks() {
    local n host
    ip netns add $NETNS
    inside ip link set lo up
    for n in 0 1 2; do
        inside ip link add "br$n" type bridge
        inside ip address add "10.0.$n.254/24" dev "br$n"
        inside ip link set "br$n" up
        for host in "${HOSTS[@]}" nas; do
            inside ip tuntap add "$host$n" mode tap
            inside ip link set "$host$n" master "br$n" up
        done
    done
}

stop_everything() {
    local host
    for host in "${MACHINES[@]}"; do power_off "$host"; done
    stop_storage
    end_process api-server
    if [[ -e /run/netns/$NETNS ]]; then ip netns delete $NETNS; fi
}

# usage: make_guest NAME [MOUNT [CACHE]]   Makes the disk NAME.img and the libvirt definition NAME.xml in /srv/nfs.
make_guest() {
    share "cat >$1.img && truncate -s 1M $1.img && chmod 666 $1.img" <"$WORK/guest.bin"
    locate_counters "$1"
    put "$1.xml" <<END
<domain type='qemu'>
  <name>$1</name>
  <memory unit='MiB'>16</memory>
  <os><type arch='x86_64' machine='pc'>hvm</type></os>
  <features><acpi/></features>
  <devices>
    <disk type='file'>
      <driver name='qemu' type='raw' cache='${3:-none}'/><source file='${2:-/srv/nfs}/$1.img'/>
      <target dev='vda' bus='virtio'/>
    </disk>
    <controller type='usb' model='none'/>
    <memballoon model='none'/>
  </devices>
</domain>
END
}
