# Deploys the units of examples/kubernetes on alpha, as its README says, and starts and shuts down the machine once.

readonly KUBERNETES=$here/../kubernetes
readonly KUBERNETES_JAR=${LIVESET_KUBERNETES_JAR:-$KUBERNETES/target/liveset-kubernetes.jar}

# An API server that knows no node. The agent then lets the kubelet start, so that it can create its node.
start_api_server() {
    local files=$RUN/kubernetes
    end_process api-server
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=api -addext subjectAltName=IP:10.0.0.254 \
        -keyout "$RUN/api.key" -out "$files/ca.crt" 2>/dev/null
    printf 'HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\nConnection: close\r\n\r\n' >"$RUN/api.answer"
    setsid ip netns exec "$NETNS" socat "OPENSSL-LISTEN:6443,bind=10.0.0.254,fork,reuseaddr,verify=0,cert=$files/ca.crt,key=$RUN/api.key" \
        "SYSTEM:head -n 1 >/dev/null; cat $RUN/api.answer" </dev/null >"$RUN/api.log" 2>&1 &
    echo $! >"$RUN/api-server.pid"
}

write_stand_ins() {
    local files=$RUN/kubernetes
    # Like runc, it makes the slice and the pod's scope without default dependencies, so no shutdown stops them.
    # The pod's trap starts no program, because systemd would end that too.
    cat >"$files/kubelet" <<'END'
#!/bin/sh
echo "kubelet starts, watchdog $(cat /sys/class/watchdog/watchdog0/state)" >>/root/witness
busctl call org.freedesktop.systemd1 /org/freedesktop/systemd1 org.freedesktop.systemd1.Manager StartTransientUnit \
    'ssa(sv)a(sa(sv))' kubepods.slice replace 1 DefaultDependencies b false 0
systemd-run --scope --unit pod --slice kubepods.slice -p DefaultDependencies=no sh -c '
    trap "read state </sys/class/watchdog/watchdog0/state; echo pod ends, watchdog \$state >>/root/witness; exit" TERM
    while :; do sleep 5 & wait; done' &
exec sleep infinity
END
    cat >"$files/kubelet.service" <<'END'
[Service]
ExecStart=/bin/sh /usr/local/lib/kubelet
[Install]
WantedBy=multi-user.target
END
    cat >"$files/witness.service" <<'END'
[Unit]
Before=liveset-kubernetes.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStop=/bin/sh -c 'echo agent has ended, watchdog $$(cat /sys/class/watchdog/watchdog0/state) >>/root/witness; sync'
[Install]
WantedBy=multi-user.target
END
}

runs_pod() { remote alpha systemctl --quiet is-active pod.scope </dev/null; }

step_kubernetes() {
    local files=$RUN/kubernetes boots
    # A node has no daemon, so alpha gets a fresh disk.
    together power_off
    rm -f "$RUN/alpha.qcow2"
    boots=$(boots_of alpha)
    power_on alpha
    await_boot alpha "$boots"

    rm -rf "$files"
    mkdir "$files"
    cp "$KUBERNETES"/deploy/* "$KUBERNETES_JAR" "$files"
    sed -i '/^host.\(beta\|gamma\)/d; s|/mnt/shared|/srv/nfs/kubernetes|; s|10.0.0.10|10.0.0.254|' "$files/agent.properties"
    echo none >"$files/token"
    openssl rand -hex 32 >"$files/key"
    write_stand_ins
    start_api_server
    on_share "rm -rf kubernetes && mkdir kubernetes"
    put_files kubernetes "$files"/*
    mount_share alpha
    on alpha "cd /srv/nfs/kubernetes &&
        install -m 644 kubelet liveset-kubernetes.jar /usr/local/lib &&
        install -m 644 kubelet.service witness.service liveset-kubernetes.service /etc/systemd/system &&
        install -d /etc/liveset-kubernetes /var/lib/liveset-kubernetes &&
        install -m 600 agent.properties token ca.crt key /etc/liveset-kubernetes &&
        install -D -m 644 kubelet.conf /etc/systemd/system/kubelet.service.d/liveset.conf &&
        install -D -m 644 shutdown.conf /etc/systemd/system/shutdown.target.d/liveset.conf &&
        systemctl enable liveset-kubernetes kubelet witness && sync"
    boots=$(boots_of alpha)
    on alpha "java -jar /usr/local/lib/liveset-kubernetes.jar drill" 2>/dev/null &
    await_boot alpha "$boots"
    await "the pod runs" 5 runs_pod

    shut_down alpha
    (($(boots_of alpha) == boots + 1)) || fail "alpha was reset"
    qemu-img convert -O raw "$RUN/alpha.qcow2" "$RUN/alpha.raw"
    debugfs -R 'cat /root/witness' "$RUN/alpha.raw" 2>/dev/null | tee "$RUN/witness"
    rm "$RUN/alpha.raw"
    printf '%s\n' "kubelet starts, watchdog active" "pod ends, watchdog active" "agent has ended, watchdog inactive" |
        diff - "$RUN/witness" || fail "the units did not start and stop in that order"
}
