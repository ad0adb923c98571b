# Part of .ci/run: runs the stages of the release check one by one, and keeps their results and logs in .ci/results.

# A stage should take less than an hour, which is then all that an interruption loses. This limit ends one that hangs.
readonly STAGE_SECONDS=7200
readonly RUNNING=.ci/results/pid

# These are left out unless they are named. paths.txt says which change calls for which.
readonly LONG_STAGES=(years:{51-75,76-100} days:{13-25,26-50,51-75,76-100} endurance
    machines:{BusyOuterMachine,RandomFaults} debian:{advice,faults,guests,nfs3})

all_stages() {
    printf '%s\n' quick lint jdk25:{quick,slow} simulations planted libraries processes libvirt takeovers models \
        seeds:{A-O,P-Z} matrix:responsive/{2,3}/xenserver/{pool,outside} \
        matrix:balanced/{2,3}/{xenserver,majority}/{pool,outside} sweep:{2,3,5} \
        nights:{quiet,death,plan,damage,reboots} clouds \
        years:{1-25,26-50,51-75,76-100} campaign:{xenserver,majority,large} \
        days:{1-12,13-25,26-50,51-75,76-100} soak endurance busy large storage drivers
    # Xen has one stage for all its classes, and the comparison with Pacemaker is a benchmark.
    find examples/src/test -name '*E2E.java' ! -name 'Xen*' ! -name 'BesidePacemaker*' |
        sed 's|.*/\(.*\)E2E.java|machines:\1|' | sort
    echo xen
    examples/debian/run list | sed 's/^/debian:/'
}

# Prints the stages that must pass. A long stage is among them once it has been run for this version.
release_stages() {
    local stage
    for stage in $(all_stages); do
        if [[ " ${LONG_STAGES[*]} " != *" $stage "* || -e $(file_of_stage result) ]]; then
            echo "$stage"
        fi
    done
}

version() { sed -n 's|^    <version>\(.*\)</version>|\1|p' pom.xml; }

# Prints the commit that is checked out, with a "+" if any file differs from it.
commit() { echo "$(git rev-parse --short=8 HEAD)$(git status --porcelain | sed -n '1s/.*/+/p')"; }

file_of_stage() { echo "$results/$(file_name_of_stage).$1"; }

# usage: record SECONDS RESULT
record() { echo "$built $*" >"$(file_of_stage result)" || exit; }

# A clone without results starts from the newest table of this version that is in a commit's message.
restore_results() {
    local stage row
    [[ -d $results ]] && return
    mkdir -p "$results"
    while read -r stage row; do
        [[ ! $row =~ ^[0-9a-f]{8,}\+?\ +[0-9]+\  ]] || echo "$row" >"$(file_of_stage result)"
    done < <(git log -1 --format=%B -E --grep="^(GREEN|RED): .* of $(version) ha")
}

# Prints the stage's commit, seconds and result. A pass counts only for a commit in the history of the current one, and
# only while no file that the stage covers has changed since.
result_of_stage() {
    local commit=- seconds=- result='not run' changed
    [[ -s $(file_of_stage result) ]] && read -r commit seconds result <"$(file_of_stage result)"
    if [[ $result == passed && $commit == *+ ]]; then
        result='passed, but with uncommitted changes'
    elif [[ $result == passed ]] && ! git merge-base --is-ancestor "$commit" HEAD 2>/dev/null; then
        result='passed, but on another branch'
    elif [[ $result == passed ]]; then
        changed=$(changed_files "$commit" HEAD | stages_of_files outdates "$stage") || changed=' the history'
        [[ -z $changed ]] || result="outdated: ${changed#* } has changed"
    fi
    echo "$commit $seconds $result"
}

open_stages() {
    local stage
    for stage in $(release_stages); do
        [[ $(result_of_stage | cut -d' ' -f3-) == passed ]] || echo "$stage"
    done
}

print_table() {
    local stage commit seconds result open=0 format='%-38s %-10s %7s  %s\n'
    printf "\n$format" Stage Commit Seconds Result
    for stage in $(release_stages); do
        read -r commit seconds result < <(result_of_stage)
        printf "$format" "$stage" "$commit" "$seconds" "$result"
        [[ $result == passed ]] || ((++open))
    done
    if ((open)); then
        echo "RED: $open of $(release_stages | wc -l) stages of $(version) have not passed, or are outdated. The logs are in $results."
        return 1
    elif [[ $(commit) == *+ ]]; then
        echo "RED: every stage has passed, but this clone has uncommitted changes."
        return 1
    fi
    echo "GREEN: every stage of $(version) has passed. The current commit is $(commit)."
}

# A stage of tests must have passed at least one, or a renamed class would go unnoticed.
has_evidence() {
    [[ $stage =~ ^(lint|models|matrix|campaign|debian) || $(reports_of_stage count) == [1-9]* ]]
}

# An interrupted test leaves its daemons running, with ports that the next run needs. They have inherited this variable.
end_leftovers() {
    grep -lzxF "LIVESET_CHECKED_CLONE=$PWD" /proc/[0-9]*/environ 2>/dev/null | cut -d/ -f3 | xargs -r kill -KILL 2>/dev/null
}

# Runs the stage, and records its result. Until then, the record says that it is unfinished.
run_and_record() {
    local began=$SECONDS deadline=$((SECONDS + STAGE_SECONDS)) log result=passed
    log=$(file_of_stage log)
    record - unfinished
    # In a module where this stage runs no *IT, Failsafe would report the failure of an earlier stage again.
    find . -path '*/target/failsafe-reports/failsafe-summary.xml' -delete
    echo "$(date +%T) $stage has started; its log is $log"
    # In a process group of its own, so that a signal to this script can end the stage at once.
    set -m
    { install_for "$stage"; LIVESET_CHECKED_CLONE=$PWD run "$stage"; } </dev/null >"$log" 2>&1 &
    job=$!
    set +m
    wait $job || result=failed
    job=
    end_leftovers
    { reports_of_stage skips; reports_of_stage failures; reports_of_stage count; echo "The stage has ended."; } >>"$log" ||
        result='failed: its log cannot be written'
    [[ $built == "$(commit)" ]] || built=${built%+}+
    if [[ $result == passed ]] && grep -aq '^Skipped: ' "$log"; then
        result='failed: a test was skipped'
    elif [[ $result == passed ]] && ! has_evidence; then
        result='failed: no test has run'
    fi
    record $((SECONDS - began)) "$result"
    [[ $result == passed ]] || tail -n 80 "$log"
    echo "$(date +%T) $stage $result"
    [[ $result == passed ]]
}

on_interruption() {
    [[ -n $job ]] && kill -TERM -- "-$job" && wait "$job"
    end_leftovers
    print_table
    exit 130
}

# usage: stages_named NAME...   A name such as "matrix" stands for all parts of that stage.
stages_named() {
    local name
    for name; do
        if ! all_stages | awk -F: -v name="$name" '$0 == name || $1 == name { print; found = 1 } END { exit !found }'; then
            echo "The release check has no stage \"$name\". To list its stages, run: .ci/run help" >&2
            return 1
        fi
    done
}

# usage: check_release [table | STAGE...]   With stages, the exit code is about those alone.
check_release() {
    local stage stages built='' job='' status=0 planner_percent=100 tags='any() | none()'
    results=.ci/results/$(version)
    all_stages >/dev/null || return
    restore_results
    case ${1:-} in
        table) print_table; return ;;
        '') stages=$(open_stages) ;;
        *) stages=$(stages_named "$@") || return 2 ;;
    esac
    if [[ -s $RUNNING ]] && grep -qsa release "/proc/$(<$RUNNING)/cmdline"; then
        echo "The release check is already running in this clone, as process $(<$RUNNING)." >&2
        return 2
    fi
    echo $$ >$RUNNING
    trap 'rm -f $RUNNING' EXIT
    end_leftovers
    prepare
    trap on_interruption INT TERM HUP
    # A stage that is to be repeated must not keep its old pass if the check ends before its turn.
    for stage in $stages; do : >"$(file_of_stage result)"; done
    for stage in $stages; do
        # The sources may change between two stages, and each result must name the commit that was tested.
        if [[ $built == *+ || $built != "$(commit)" ]]; then
            built=$(commit)
            deadline=$((SECONDS + STAGE_SECONDS)) run build || { record - 'failed to build'; status=1; break; }
        fi
        run_and_record || status=1
    done
    print_table || (($#)) || status=1
    return $status
}
