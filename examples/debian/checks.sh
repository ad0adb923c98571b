# How the steps type commands, wait, and judge. A guest is judged by its own disk and by the processes on the machines,
# not by what Liveset says about it.

say() { echo "$(date +%T) $*"; }

fail() {
    say "FAILED: $*" >&2
    exit 1
}

# usage: on HOST COMMAND   Types the command as root, and shows it with its answer.
on() {
    say "$1# $2"
    remote "$1" "$2" </dev/null 2>&1 | sed "s/^/         $1: /" || fail "$1# $2"
}

# usage: together FUNCTION ARGUMENTS...   Calls FUNCTION HOST ARGUMENTS... for all hosts at once.
together() {
    local host pid pids=()
    for host in "${HOSTS[@]}"; do
        "$1" "$host" "${@:2}" &
        pids+=($!)
    done
    for pid in "${pids[@]}"; do wait "$pid"; done
}

# usage: await WHAT PAUSE CONDITION...   Waits ten minutes at most.
await() {
    local began=$SECONDS
    until "${@:3}"; do
        ((SECONDS - began < 600)) || fail "waited ten minutes until $1"
        sleep "$2"
    done
    say "$1 after $((SECONDS - began)) s"
}

has_booted_since() { (($(boots_of "$1") > $2)); }

answers() { remote "$1" true </dev/null 2>/dev/null; }

# usage: await_boot HOST BOOTS   Waits until the machine has booted more than BOOTS times, and accepts logins.
await_boot() {
    await "$1 boots" 1 has_booted_since "$1" "$2"
    hang_up "$1"
    await "$1 accepts logins" 3 answers "$1"
}

# usage: reports HOST JQ-CONDITION
reports() { remote "$1" liveset status --json </dev/null 2>/dev/null | jq -en "input | $2" >/dev/null 2>&1; }

# usage: await_healthy HOST [HOSTS]   Each question starts a JVM, which competes with the hosts, so the pause is long.
await_healthy() {
    await "the pool is healthy" 8 reports "$1" \
        ".ha_enabled and .troubles == [] and ([.hosts[] | select(.in and .armed)] | length) == ${2:-${#HOSTS[@]}}"
}

# The machine that has a QEMU process for the guest.
host_of() {
    local host found=()
    for host in "${HOSTS[@]}"; do
        if remote "$host" "pgrep -f '[g]uest=$1,'" </dev/null >/dev/null; then found+=("$host"); fi
    done
    ((${#found[@]} == 1)) || fail "$1 runs on ${#found[@]} hosts: ${found[*]}"
    echo "${found[0]}"
}

# usage: runs_only_on GUEST HOST   False during a migration, when two machines have a process.
runs_only_on() { [[ $(host_of "$1" 2>/dev/null) == "$2" ]]; }

other_than() { if [[ $1 == alpha ]]; then echo beta; else echo alpha; fi; }

has_passed() { (($(counter "$1" "$2") > $3)); }

# usage: watch_guest GUEST   Notes the state before a step, and sets $home to the guest's host and $other to another one.
watch_guest() {
    local host
    guest=$1
    guest_boots=$(counter "$guest" boots)
    home=$(host_of "$guest")
    other=$(other_than "$home")
    declare -gA machine_boots
    for host in "${HOSTS[@]}"; do machine_boots[$host]=$(boots_of "$host"); done
}

await_guest_restart() { await "$guest runs again" .5 has_passed "$guest" boots "$guest_boots"; }

now_millis() { date +%s%3N; }

# Notes in $RUN/called when a surviving host calls libvirt to start a guest: it writes a permit for the hook just before.
# The loop starts no program, because that would slow the host down.
note_start_call() {
    local host
    : >"$RUN/called"
    for host in "${HOSTS[@]}"; do
        [[ $host != "$home" ]] || continue
        remote "$host" 'exec 3<> <(:)
            while ((SECONDS < 150)) && ! compgen -G "/run/libvirt/liveset/*.starting"; do read -t .2 -u 3; done' \
            </dev/null 2>/dev/null | { read -r _ && now_millis >>"$RUN/called"; } &
    done
}

# usage: expect GUEST-BOOTS [HOST...]
# Since watch_guest, the guest has booted that often, and just those machines have booted, once each. The guest is
# running, and has never met a second instance.
expect() {
    await "$guest writes" .5 has_passed "$guest" ticks "$(counter "$guest" ticks)"
    (($(counter "$guest" boots) == guest_boots + $1)) ||
        fail "$guest booted $(($(counter "$guest" boots) - guest_boots)) times, not $1"
    expect_no_harm "${@:2}"
    now_on=$(host_of "$guest")
}

# usage: expect_no_harm [HOST...]   The guest has never met a second instance, and just those machines have booted.
expect_no_harm() {
    local host wanted
    (($(counter "$guest" clashes) == 0)) || fail "two instances of $guest wrote to its disk"
    for host in "${HOSTS[@]}"; do
        wanted=${machine_boots[$host]}
        if [[ " $* " == *" $host "* ]]; then wanted=$((wanted + 1)); fi
        (($(boots_of "$host") == wanted)) || fail "$host has booted $(boots_of "$host") times, not $wanted"
    done
}

expect_moved() { [[ $now_on != "$home" ]] || fail "$guest is still on $home"; }

expect_stayed() { [[ $now_on == "$home" ]] || fail "$guest went from $home to $now_on"; }
