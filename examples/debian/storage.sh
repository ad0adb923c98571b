# The steps about the NFS mount, and those in which the storage fails for all hosts.

# usage: pause SECONDS WHAT
pause() {
    say "$2 for $1 s"
    sleep "$1"
}

restart_nfs_server() {
    stop_storage
    pause 60 "the NFS server is down"
    start_storage
}

step_nfs_restart() {
    watch_guest db1
    restart_nfs_server
    await_healthy "$other"
    expect 0
    expect_stayed
}

step_blackout() {
    local host began
    watch_guest db1
    for host in "${HOSTS[@]}"; do power_off "$host"; done
    stop_storage
    for host in "${HOSTS[@]}"; do power_on "$host"; done
    began=$SECONDS
    for host in "${HOSTS[@]}"; do await_boot "$host" "${machine_boots[$host]}"; done
    # Counted from the logins, because an emulated machine takes much of that time to boot.
    pause 180 "the hosts are up after $((SECONDS - began)) s, and the NFS server stays down"
    start_storage
    await_guest_restart
    await_healthy alpha
    expect 1 "${HOSTS[@]}"
}

# The other choice of "Disk locks on NFS".
step_use_nolock() {
    together on "umount /srv/nfs && sed -i 's/vers=4.1,hard/vers=3,hard,nolock/' /etc/fstab && mount /srv/nfs && sync"
}

# A program on another host cannot write to the running guest's image.
step_image_locks() {
    watch_guest db1
    on "$other" "qemu-img resize -f raw /srv/nfs/db1.img +1M 2>&1 | grep 'Failed to get .* lock'"
    expect 0
    expect_stayed
}

# usage: finds_locked HOST FILE   Whether another machine has a lock on that file of the share.
finds_locked() {
    on_share "test -e $2" && remote "$1" "flock -n -s -E 75 /srv/nfs/$2 true; test \$? = 75" </dev/null
}

# Whether the guest's host has published its NFS client name, and has locked that file. Sets $witness to the file.
has_witness() {
    witness=$(on_share "grep -ls ' $home\$' liveset/domains/.clients/*") && finds_locked "$other" "$witness"
}

# A server drops all locks and delegations of a client at once.
is_released() { remote "$other" "flock -n -s /srv/nfs/$witness true" </dev/null; }

await_witness() {
    await "$home has published its NFS client name" 5 has_witness
}

# A second guest beside db1, with QEMU's default cache. Linux's server treats its image differently.
step_cached_guest() {
    watch_guest db1
    make_guest cached /srv/nfs writeback
    on "$home" "virsh define /srv/nfs/cached.xml && virsh start cached"
    await "cached runs" .5 has_passed cached boots 0
    on "$home" "liveset vm protect cached"
    await_healthy "$other"
    expect 0
}

# usage: expect_cached_guest BOOTS   The second guest has booted that often in all, writes, and has met no second instance.
expect_cached_guest() {
    await "cached writes" .5 has_passed cached ticks "$(counter cached ticks)"
    (($(counter cached boots) == $1)) || fail "cached has booted $(counter cached boots) times, not $1"
    (($(counter cached clashes) == 0)) || fail "two instances of cached wrote to its disk"
}

# The host stays off until both guests write again, because its next mount would free their images too. An emulated host
# needs longer than the lease to start two guests, so the step times the release of the dead host's locks.
step_lease_cut() {
    local cached_boots cut_millis
    watch_guest db1
    cached_boots=$(counter cached boots)
    on "$home" "grep -o 'lease_time=$LEASE' /proc/self/mountstats && pgrep -f '[g]uest=cached,'"
    await_witness
    uses_ganesha || on nas "grep -h 'type: deleg' /proc/fs/nfsd/clients/*/states || echo no delegations"
    cut_millis=$(now_millis)
    power_off "$home"
    await "the server has released $home" 1 is_released
    say "MEASURED: the locks are free $(($(now_millis) - cut_millis)) ms after a power cut"
    # The hosts write to the statefile all the time, so the lease begins with the cut.
    (($(now_millis) - cut_millis < LEASE * 1000 / 2)) || fail "the locks were kept for half of the lease"
    await_guest_restart
    await "cached runs again" .5 has_passed cached boots "$cached_boots"
    say "MEASURED: both guests write again $(($(now_millis) - cut_millis)) ms after a power cut"
    on "$other" "! journalctl -q -b -u liveset | grep 'could not be released'"
    # A thread with less priority than the others would stall the JVM.
    on "$other" "ps -L -o nice=,comm= -p \$(systemctl show -P MainPID liveset) | awk '\$1 != \"-\" && \$1 != -20 { print; exit 1 }'"
    power_on "$home"
    await_rejoin
    expect 1 "$home"
    expect_moved
    expect_cached_guest $((cached_boots + 1))
}

# All hosts lose the storage for longer than the lease, and the guests' host gets it back last. Linux's server keeps the
# locks of an absent host until somebody else wants one of its files, so the guests go on. Ganesha drops them, so the
# pool must restart the guests.
step_long_outage() {
    local cached_boots restarts=0 ticks
    ! uses_ganesha || restarts=1
    watch_guest db1
    cached_boots=$(counter cached boots)
    together cable storage off
    pause $((LEASE + 30)) "the storage switch is down"
    cable "$other" storage on
    await "$other has the storage again" 1 has_storage "$other"
    pause 3 "only $other has the storage"
    cable "$home" storage on
    ticks=$(counter db1 ticks)
    await "db1 writes again" .5 has_passed db1 ticks $((ticks + 3))
    await "cached writes again" .5 has_passed cached ticks $(($(counter cached ticks) + 3))
    await_healthy "$other"
    expect $restarts
    expect_cached_guest $((cached_boots + restarts))
}

has_storage() { remote "$1" "timeout 5 stat -f /srv/nfs" </dev/null >/dev/null; }

# The power returns at once, so the machine mounts the share at about the time of the failover. It then locks a file, as
# a guest outside the pool would. The server would drop that lock if a report of the old boot's end came too late.
step_quick_boots() {
    local delay
    put early-lock.service <<'END'
[Unit]
RequiresMountsFor=/srv/nfs
[Service]
ExecStart=/usr/bin/flock /srv/nfs/%H.lock sleep infinity
[Install]
WantedBy=multi-user.target
END
    together on "cp /srv/nfs/early-lock.service /etc/systemd/system/ && systemctl enable early-lock && sync"
    for delay in 0 3 6; do
        watch_guest db1
        await_witness
        on "$home" "rm -f /srv/nfs/$home.lock"
        power_off "$home"
        pause $delay "$home is off"
        power_on "$home"
        await_guest_restart
        await_rejoin
        on "$home" "systemctl is-active early-lock && journalctl -q -b -o short-precise -u early-lock"
        finds_locked "$other" "$home.lock" || fail "$home has lost the lock that it took after its boot"
        on "$home" "! dmesg | grep -i 'lost [0-9]* locks'"
        expect 1 "$home"
    done
    together on "systemctl disable --now early-lock && sync"
}
