# The steps in which the storage fails for all hosts.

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

# The same share once more, with NFSv4 and its locks. The server's lease is 20 s.
step_nfs4_power_cut() {
    together on "mountpoint -q /srv/nfs4 || { mkdir -p /srv/nfs4 && mount -o vers=4.1,hard nas:/export/pool /srv/nfs4 &&
        echo 'nas:/export/pool /srv/nfs4 nfs vers=4.1,hard,bg,x-systemd.before=liveset.service,x-systemd.before=libvirtd.service 0 0' >>/etc/fstab && sync; }"
    if [[ ! -e $RUN/nfs/db4.img ]]; then
        make_guest db4 /srv/nfs4
        on alpha "liveset vm stop db1 && virsh define /srv/nfs/db4.xml && virsh start db4 && liveset vm protect db4"
    fi
    await "db4 runs" .5 has_passed db4 boots 0
    await_healthy alpha
    cut_power db4
}

# usage: measure_outage FUNCTION   Says whether the guest writes again. Only a reset or a second writer is a failure.
measure_outage() {
    local began ticks
    watch_guest db4
    "$1"
    began=$SECONDS ticks=$(counter db4 ticks)
    until has_passed db4 ticks "$((ticks + 1))" || ((SECONDS - began > 120)); do sleep .5; done
    if has_passed db4 ticks "$((ticks + 1))" && (($(counter db4 boots) == guest_boots)); then
        say "MEASURED: with NFSv4, the guest survives $1, and writes again after $((SECONDS - began)) s"
    else
        say "MEASURED: with NFSv4, the guest does not survive $1"
        on "$home" "virsh domstate --reason db4; virsh domblkerror db4; dmesg | grep -i nfs | tail -3"
    fi
    expect_no_harm
}

step_nfs4_outages() {
    measure_outage restart_nfs_server
    measure_outage restart_storage_switch
}
