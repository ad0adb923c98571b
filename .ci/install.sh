# Part of .ci/run: finds the JDKs, and installs the programs that each stage needs.

readonly JVMS=${LIVESET_JVMS:-/usr/lib/jvm}

# The home of a JDK of this version, by what its compiler says of itself: an update number may look like a version.
jdk() {
    local home
    for home in "${JAVA_HOME:-}" "$JVMS"/*; do
        if [[ -n $home && -x $home/bin/javac && $("$home/bin/javac" -version 2>&1) =~ ^javac\ $1([^0-9]|$) ]]; then
            echo "$home"
            return
        fi
    done
}

update_package_lists() {
    [[ -n ${lists_updated:-} ]] || { timeout 120 apt-get update -qq && lists_updated=1; }
}

install_missing() {
    local missing=()
    [[ -n $(jdk 17) ]] || missing+=(openjdk-17-jdk-headless)
    command -v mvn >/dev/null || missing+=(maven)
    command -v git >/dev/null || missing+=(git)
    if ((${#missing[@]})); then
        echo "+ apt-get install ${missing[*]}"
        if ! update_package_lists || ! DEBIAN_FRONTEND=noninteractive apt-get install -y -qq "${missing[@]}" >/dev/null; then
            echo "${missing[*]} cannot be installed here; run this as root of a Debian 12, or install them."
            exit 1
        fi
    fi
}

# usage: install_optional PROGRAM PACKAGE...   Tests that need a missing program are skipped, and say so.
install_optional() {
    local program=$1
    shift
    command -v "$program" >/dev/null && return
    update_package_lists
    DEBIAN_FRONTEND=noninteractive timeout 300 apt-get install -y -qq --no-install-recommends "$@" >/dev/null 2>&1 ||
        echo "$program cannot be installed here"
}

# Debian ships promtool with the Prometheus server, which is not wanted here, so the package is only unpacked.
unpack_promtool() {
    local folder
    command -v promtool >/dev/null && return
    update_package_lists
    folder=$(mktemp -d)
    if (cd "$folder" && timeout 120 apt-get -o APT::Sandbox::User=root download -qq prometheus && dpkg -x ./*.deb .); then
        PATH=$PATH:$folder/usr/bin
    else
        echo "promtool cannot be installed here"
    fi
}

# usage: install_for STAGE
install_for() {
    case ${1%%:*} in
        quick)
            install_optional libvirtd libvirt-daemon libvirt-daemon-driver-qemu libvirt-clients qemu-system-x86 qemu-utils
            install_optional etcd etcd-server
            install_optional ip iproute2
            install_optional python3 python3
            install_optional strace strace
            unpack_promtool
            ;;
        simulations | planted | seeds | models) install_optional spin spin gcc libc6-dev ;;
        takeovers) install_optional systemctl systemd ;;
        libraries | processes | libvirt | days | jdk25)
            install_for quick
            install_for machines
            install_for takeovers
            install_optional curl curl
            install_optional as binutils
            install_optional groff groff-base
            install_optional chromedriver chromium chromium-driver
            install_optional stonith_admin pacemaker pacemaker-cli-utils
            install_optional swtpm_setup swtpm swtpm-tools ovmf
            install_optional bindfs bindfs
            install_optional ganesha.nfsd nfs-ganesha nfs-ganesha-vfs
            install_optional virt-install virtinst
            install_optional xorriso xorriso
            install_optional iptables iptables
            install_optional dnsmasq dnsmasq-base
            install_optional pgrep procps
            install_optional ipmi_sim fence-agents openipmi ipmitool
            ;;
        storage | drivers)
            install_for processes
            install_optional ceph-osd ceph-mon ceph-osd ceph-common qemu-block-extra
            [[ $1 != drivers ]] || { update_package_lists && timeout 600 .ci/nfs-kernels; } || echo "a kernel for NFS is missing"
            ;;
        machines) timeout --kill-after=10 240 .ci/guest ;;
        xen) update_package_lists && timeout 900 .ci/xen ;;
        debian)
            update_package_lists
            DEBIAN_FRONTEND=noninteractive timeout 900 apt-get install -y -qq --no-install-recommends debootstrap \
                qemu-system-x86 qemu-utils e2fsprogs iproute2 openssh-client socat binutils cpio xz-utils jq rpcbind \
                nfs-ganesha nfs-ganesha-vfs tgt openssl >/dev/null
            ;;
    esac
}
