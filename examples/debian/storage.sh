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

# The server's lease is 20 s.
step_nfs4_outages() {
    measure_outage restart_nfs_server
    measure_outage restart_storage_switch
}
