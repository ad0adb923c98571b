# The steps that move the statefile from NFS to iSCSI.

readonly LUN=/dev/disk/by-id/scsi-360000000000000000e00000000010001

step_second_guest() {
    watch_guest db1
    make_guest db2
    on "$other" "virsh define /srv/nfs/db2.xml && virsh start db2"
    await "db2 runs" .5 has_passed db2 boots 0
    on "$other" "liveset vm protect db2"
    await_healthy "$other"
    expect 0
}

# usage: lun_has_changed CHECKSUM
lun_has_changed() { [[ $(cksum <"$RUN/lun") != "$1" ]]; }

# "Change the statefile, policy or timings". The pool must then do without the old disk.
step_move_to_iscsi() {
    local second_boots second_home left
    second_boots=$(counter db2 boots)
    second_home=$(host_of db2)
    watch_guest db1
    together on "test -b $LUN"
    on beta "liveset ha disk $LUN"
    await_healthy alpha
    together on "liveset ha timings | grep -F $LUN"

    left=$(on_share "cksum liveset/statefile")
    await "the hosts write to the LUN" 1 lun_has_changed "$(cksum <"$RUN/lun")"
    pause 10 "the old disk is watched"
    [[ $(on_share "cksum liveset/statefile") == "$left" ]] || fail "a host still writes to the old disk"

    together on "sed -i 's|^statefile *=.*|statefile = $LUN|' /etc/liveset.conf &&
        grep -qxF 'statefile = $LUN' /etc/liveset.conf && sync"
    on alpha "rm /srv/nfs/liveset/statefile"
    pause 60 "the pool runs without the old disk"
    await_healthy beta
    expect 0
    expect_stayed
    guest=db2 guest_boots=$second_boots home=$second_home
    expect 0
    expect_stayed
}
