# The README's program under its systemd unit. The Operator of the emulated machines' tests calls it as its user would.

readonly EMBEDDED_VM=6f1c8a52-6a3e-4c53-9a9b-0d0f3c9a1b77

build_example() {
    local classes=$RUN/example
    mkdir -p "$classes"
    sed -n '/^import dev.liveset.io.LinuxHost/,/^}/ { s/closeOnExit(member);/& Operator.serve(member);/; p; }' \
        "$here/../../README.md" >"$classes/HaHost.java"
    javac --release 17 -proc:none -cp "$BUILD/liveset.jar" -d "$classes" "$classes/HaHost.java" \
        "$here/../src/test/resources/machines/Operator.java"
    jar --create --file "$RUN/example.jar" -C "$classes" .
    put_files . "$BUILD/liveset.jar" "$RUN/example.jar" "$here/../consumer/ha-host.service"
}

# The optimizing compiler would take most of an emulated machine's only CPU, and the daemon's jar logs only on request.
install_example() {
    local boots
    boots=$(boots_of "$1")
    on "$1" "mkdir -p /opt/mystack /mnt/shared && cp /srv/nfs/{liveset,example}.jar /opt/mystack/ &&
        sed 's/10.0.0.1/10.0.0.${NUMBER[$1]}/; s/java /&-XX:TieredStopAtLevel=1 -Dliveset.log.console=INFO /' \
            /srv/nfs/ha-host.service >/etc/systemd/system/ha-host.service &&
        sed -i 's|/srv/nfs|/mnt/shared|; s/liveset.service/ha-host.service/' /etc/fstab && systemctl enable ha-host && sync"
    on "$1" "java -cp '/opt/mystack/*' Operator" 2>/dev/null &
    await_boot "$1" "$boots"
}

is_armed_with_all() {
    remote "$1" 'journalctl -q -o cat _PID=$(systemctl show --value -p MainPID ha-host) -b' </dev/null |
        grep 'This host is o' | tail -1 | grep -qE 'watchdog is armed. The liveset is (10.0.0.[123], ){3}'
}

await_armed() { await "$1 is armed" 8 is_armed_with_all "$1"; }

has_protected() { remote "$1" "journalctl -q -o cat -b -u ha-host | grep -q 'order protect done'" </dev/null; }

step_embedder_set_up() {
    build_example
    make_guest db1 /mnt/shared
    on_share "mkdir -p domains && sed 's|</name>|&<uuid>$EMBEDDED_VM</uuid>|' db1.xml >embedded.xml"
    together install_example
    together await_armed
    on beta "virsh define /mnt/shared/embedded.xml && virsh start db1"
    await "db1 runs" .5 has_passed db1 boots 0
    on beta "echo protect >/run/order.new && mv /run/order.new /run/order"
    await "db1 is protected" 2 has_protected beta
}

step_embedder_stop() {
    watch_guest db1
    on "$home" "systemctl stop ha-host && ! systemctl is-failed ha-host"
    pause 45 "the program stays away"
    on "$home" "systemctl start ha-host"
    together await_armed
    expect 0
    expect_stayed
}

# The README's program has no live migration, so the guest is restarted elsewhere.
step_embedder_reboot() {
    watch_guest db1
    on "$home" "systemd-run --quiet --on-active=1 --timer-property=AccuracySec=1 reboot"
    await_guest_restart
    await_boot "$home" "${machine_boots[$home]}"
    together await_armed
    on "$home" "grep 'shutting down, reason=shutdown' /var/log/libvirt/qemu/db1.log"
    expect 1 "$home"
    expect_moved
}
