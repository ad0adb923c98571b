# The advice of doctor that needs a whole machine. The step breaks beta, and then types the commands that doctor prints.

examine() { remote beta "liveset doctor --here" </dev/null | tee "$RUN/doctor" || true; }

# usage: advised START   Prints the command that begins like this in doctor's last report.
advised() { sed -n "s/.*: \($1.*\)/\1/p" "$RUN/doctor" | grep -m1 . || fail "doctor does not advise $1"; }

break_beta() {
    make_guest lun
    sed -i "s|type='file'|type='block'|; s|file='[^']*'|dev='/dev/disk/by-id/scsi-360000000000000000e00000000010001'|" \
        "$RUN/nfs/lun.xml"
    on beta "virsh define /srv/nfs/lun.xml && liveset vm protect lun"
    on beta "systemctl disable liveset && systemctl enable libvirt-guests && sed -i /nas:/d /etc/fstab &&
        iscsiadm -m node -o update -n node.startup -v manual && rm /var/lib/liveset/drill /etc/libvirt/hooks/qemu.d/liveset"
    # ssh-copy-id needs a password, which a program types here.
    on alpha "sed -i /root@beta/d ~/.ssh/authorized_keys && echo root:test | chpasswd -c SHA256 &&
        echo PermitRootLogin yes >/etc/ssh/sshd_config.d/password.conf && systemctl reload ssh"
    on beta "printf '#!/bin/sh\necho test\n' | install /dev/stdin /root/type-password"
}

step_advice() {
    local start command
    watch_guest db1
    break_beta
    examine
    for start in "systemctl enable" "systemctl disable" printf iscsiadm ssh-copy-id "liveset doctor --install-hook"; do
        command=$(advised "$start")
        # doctor fails for as long as any problem is left, so only its next report counts.
        on beta "export SSH_ASKPASS=/root/type-password SSH_ASKPASS_REQUIRE=force; $command; sync"
    done
    command=$(advised "liveset watchdog drill")
    on beta "liveset host maintenance"
    on beta "$command" 2>/dev/null &
    await_boot beta "${machine_boots[beta]}"
    on alpha "liveset host on --wait beta"
    on beta "liveset doctor --here"
    expect 0 beta
    expect_stayed
}
