#!/bin/bash
# Prints the CPU time (user + system, best of five) of everyday commands, with "java -jar" and as installed. Installs the
# jar in a temporary directory and starts a pool of one host there. Needs libvirt's client library, but not root.
set -eu
jar=$(realpath "${1:-$(dirname "$0")/../examples/target/liveset.jar}")
root=$(mktemp -d)
daemon=
trap '[ -z "$daemon" ] || kill -9 "$daemon"; rm -rf "$root"' EXIT
TIMEFORMAT='%U %S'

best() {
    for _ in $(seq "$1"); do
        { time "${@:2}" >/dev/null 2>&1 || true; } 2>&1
    done | awk '{ printf "%.2f\n", $1 + $2 }' | sort -n | head -n 1
}

java -jar "$jar" install --root "$root" >/dev/null
liveset=$root/usr/local/bin/liveset
sed -i "s,/usr/local,$root&,g; s,/var/cache,$root&," "$liveset"
echo "Building the class archive: $(best 1 "$liveset" install --class-archive --root "$root") s"

"$liveset" pool create "$root/shared" --config "$root/host.conf" --name alpha --address 127.0.0.77 --memory 16GiB \
    --no-watchdog --timings fast --set libvirt=test:///default --set "state-dir=$root/state" --set "run-dir=$root/run" >/dev/null
"$liveset" host --config "$root/host.conf" </dev/null >"$root/log" 2>&1 &
daemon=$!
disown
until grep -q 'master alpha' "$root/log"; do
    kill -0 "$daemon"
    sleep 0.2
done
"$liveset" vm protect test --config "$root/host.conf" >/dev/null

echo '| Command | `java -jar` | Installed |'
for command in --help status 'why test' 'vm list' 'vm start test' 'host list' doctor; do
    read -ra words <<<"$command"
    [ "$command" = --help ] || words+=(--config "$root/host.conf")
    echo "| \`$command\` | $(best 5 java -jar "$jar" "${words[@]}") | $(best 5 "$liveset" "${words[@]}") |"
done
