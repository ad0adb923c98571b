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

restart_storage_switch() {
    together cable storage off
    pause 60 "the storage switch is down"
    together cable storage on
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
    [[ -e $RUN/nfs/$2 ]] && remote "$1" "flock -n -s -E 75 /srv/nfs/$2 true; test \$? = 75" </dev/null
}

# Whether the guest's host has published its NFS client name, and has locked that file.
has_witness() {
    local file
    file=$(cd "$RUN/nfs" && grep -ls " $home\$" liveset/domains/.clients/*) && finds_locked "$other" "$file"
}

await_witness() {
    await "$home has published its NFS client name" 5 has_witness
}

# The server that step_boot has started has a lease of 90 s. A guest that writes sooner cannot have waited for it.
step_long_lease_cut() {
    watch_guest db1
    on "$home" "grep -o 'lease_time=90' /proc/self/mountstats"
    await_witness
    cut_power db1
    say "MEASURED: with a lease of 90 s, the guest writes again $failover_millis ms after a power cut"
    on "$other" "! journalctl -q -b -u liveset | grep 'could not be released'"
    ((failover_millis < 85000)) || fail "the guest has waited for the lease"
}

# The power returns at once, so the machine mounts the share at about the time of the failover. It then locks a file, as
# a guest outside the pool would. The server would drop that lock if a report of the old boot's end came too late.
step_quick_boots() {
    local delay
    cat >"$RUN/nfs/early-lock.service" <<'END'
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
        rm -f "$RUN/nfs/$home.lock"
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

# usage: measure_outage FUNCTION   Says whether the guest writes again. Only a reset or a second writer is a failure.
measure_outage() {
    local began ticks
    watch_guest db1
    "$1"
    began=$SECONDS ticks=$(counter db1 ticks)
    until has_passed db1 ticks "$((ticks + 1))" || ((SECONDS - began > 120)); do sleep .5; done
    if has_passed db1 ticks "$((ticks + 1))" && (($(counter db1 boots) == guest_boots)); then
        say "MEASURED: with NFSv4, the guest survives $1, and writes again after $((SECONDS - began)) s"
    else
        say "MEASURED: with NFSv4, the guest does not survive $1"
        on "$home" "virsh domstate --reason db1; virsh domblkerror db1; dmesg | grep -i nfs | tail -3"
    fi
    expect_no_harm
}

# Since the blackout, the server's lease is 20 s.
step_nfs4_outages() {
    measure_outage restart_nfs_server
    measure_outage restart_storage_switch
}
