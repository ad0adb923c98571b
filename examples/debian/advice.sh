# The advice of doctor that needs a whole machine. The steps break beta, and then type the commands that doctor prints.

examine() { remote "$1" "liveset doctor --here" </dev/null | tee "$RUN/doctor" || true; }

# usage: advised START   Prints the command that begins like this in doctor's last report.
advised() { sed -n "s/.*: \($1.*\)/\1/p" "$RUN/doctor" | grep -m1 . || fail "doctor does not advise $1"; }

break_beta() {
    make_guest lun
    on_share "sed -i \"s|type='file'|type='block'|; s|file='[^']*'|dev='$LUN'|\" lun.xml"
    on beta "virsh define /srv/nfs/lun.xml && liveset vm protect lun"
    on beta "systemctl disable liveset && systemctl enable libvirt-guests && sed -i /nas:/d /etc/fstab &&
        iscsiadm -m node -o update -n node.startup -v manual && rm /var/lib/liveset/drill /etc/libvirt/hooks/qemu.d/liveset"
    # ssh-copy-id needs a password, which a program types here.
    on alpha "sed -i /root@beta/d ~/.ssh/authorized_keys && echo root:test | chpasswd -c SHA256 &&
        echo PermitRootLogin yes >/etc/ssh/sshd_config.d/password.conf && systemctl reload ssh"
    on beta "printf '#!/bin/sh\necho test\n' | install /dev/stdin /root/type-password"
}

lose_watchdog() {
    local command
    on beta "rmmod i6300esb && echo blacklist i6300esb >/etc/modprobe.d/no-watchdog.conf"
    examine beta
    command=$(advised modprobe)
    on beta "$command && sync"
}

step_advice() {
    local start command
    watch_guest db1
    break_beta
    examine beta
    for start in "systemctl enable" "systemctl disable" printf iscsiadm ssh-copy-id "liveset doctor --install-hook"; do
        command=$(advised "$start")
        # doctor fails for as long as any problem is left, so only its next report counts.
        on beta "export SSH_ASKPASS=/root/type-password SSH_ASKPASS_REQUIRE=force; $command; sync"
    done
    command=$(advised "liveset watchdog drill")
    on beta "liveset host maintenance"
    lose_watchdog
    on beta "$command" 2>/dev/null &
    await_boot beta "${machine_boots[beta]}"
    on alpha "liveset host on --wait beta"
    on beta "liveset doctor --here && grep Software /sys/class/watchdog/watchdog0/identity"
    expect 0 beta
    expect_stayed
}

# This fence agent leaves its order on the share, and the step below carries it out.
install_fence_agent() {
    put fence <<'END'
#!/bin/sh
action=$(sed -n 's/^action=//p')
if [ "$action" = status ]; then
    grep -qx on /srv/nfs/power || exit 2
else
    echo "$action" >/srv/nfs/power && sleep 5
fi
END
    on alpha "echo on >/srv/nfs/power && install /srv/nfs/fence /usr/local/bin/ &&
        echo agent = /usr/local/bin/fence | install -Dm600 /dev/stdin /etc/liveset.fence/beta.conf &&
        echo fence-agents = /etc/liveset.fence >>/etc/liveset.conf"
}

step_power_drill() {
    local command drill
    watch_guest db1
    install_fence_agent
    examine alpha
    command=$(advised "liveset power-drill")
    on beta "liveset host maintenance && sync"
    on alpha "$command" &
    drill=$!
    await "the agent cuts the power" .2 on_share "grep -qx off power"
    power_off beta
    await "the agent restores the power" .2 on_share "grep -qx on power"
    power_on beta
    wait $drill
    await_boot beta "${machine_boots[beta]}"
    on alpha "liveset host on --wait beta"
    on alpha "liveset doctor --here" | tee "$RUN/doctor"
    if grep -qE 'fence agent|module of the watchdog' "$RUN/doctor"; then fail "doctor still warns of the fence agent or the watchdog"; fi
    expect 0 beta
    expect_stayed
}
