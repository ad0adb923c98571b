# Part of .ci/run: what each stage runs. The stage NAME:PART calls the function stage_NAME with PART as its argument.
# ".ci/run help" prints the first line of the comment above each such function.

readonly CHANGE_STAGES=(quick lint simulations planted libraries processes libvirt takeovers jdk25 machines)

# Tags decide whether a test runs, and these paths only decide in which stage. "libraries" and "processes" take the rest.
readonly SIMULATIONS='dev/liveset/sim/**/*Test.java,dev/liveset/failover/*Test.java,dev/liveset/failover/search/*Test.java'
readonly LIBVIRT='dev/liveset/examples/libvirt/*IT.java'
readonly TAKEOVERS='**/SystemdIT.java,**/HandoverIT.java'
readonly DRIVERS='**/machines/*GuestTest.java'
readonly STORAGE='**/EtcdPoolIT.java,**/StorageFailoverIT.java'
readonly ENDURANCE='**/EnduranceIT.java'
readonly BUSY='**/BusyHostIT.java'
readonly LARGE='**/LargePoolFailoverTest.java'
readonly CODEC='dev/liveset/codec/**/*Test.java'
readonly JDK_BOUND="$CODEC,dev/liveset/io/**/*Test.java,dev/liveset/modulepath/*Test.java,**/MemberTest.java,**/EmbeddingTest.java"

readonly QUICK_JIT=-Dtest.jit=-XX:TieredStopAtLevel=1

# The release check changes these.
planner_percent=20
tags='!release'
deadline=5100

# Runs a command until the deadline at most.
bounded() {
    echo "+ $*"
    nice -n "${NICE:-0}" timeout --verbose --foreground --kill-after=10 $((deadline > SECONDS ? deadline - SECONDS : 1)) \
        "$@" </dev/null
}

file_name_of_stage() { echo "${stage//[^A-Za-z0-9]/_}"; }

# usage: reports_of_stage COMMAND
reports_of_stage() { .ci/reports "$1" -name "*-$(file_name_of_stage).*"; }

# The reports are named after the stage. Stages run side by side, so a log is printed in one piece, and only on failure.
maven() {
    local log name
    name=$(file_name_of_stage)
    log=target/$name.log
    mkdir -p target
    echo "+ mvn $*"
    MAVEN_OPTS="${MAVEN_OPTS:-} -Dsurefire.reportNameSuffix=$name -DtempDir=$name" bounded mvn "$@" >"$log" 2>&1 && return
    echo "This command failed:"
    cat "$log"
    return 1
}

# Runs the classes *Test, without those that the quick stage has run.
slow_tests() { maven -q package -Pfull,built -Dgroups="(slow | release) & ($tags)" "$@"; }

# Does the same for the classes *IT.
slow_its() { maven -q verify -Pfull,built -Dgroups="(slow | release) & ($tags)" -Dsurefire.excludes='**/*' "$@"; }

# usage: its_of PATHS [OPTION...]
its_of() { slow_its -pl examples -am -Dfailsafe.includes="$1" "${@:2}"; }

simulate() { bounded "$JAVA_HOME/bin/java" -XX:+UseParallelGC -jar examples/target/liveset.jar simulate "$@"; }

# Builds the jars. It runs before the other stages, and is not one to choose.
stage_build() { maven -q -DskipTests -Pkubernetes package; }

# The tests without a tag: mvn -q verify.
stage_quick() { maven -q verify; }

# The formatter, Error Prone and the compiler's warnings.
# In a copy, so that every file is compiled, and no class changes under another stage.
stage_lint() (
    # A quiet Maven would hide the warnings that fail the build. Error Prone runs long enough for the optimizing compiler.
    logger=-Dorg.slf4j.simpleLogger.log.org.apache.maven.plugin.compiler
    MAVEN_OPTS="${MAVEN_OPTS:-} $logger.CompilerMojo=warn $logger.TestCompilerMojo=warn -XX:TieredStopAtLevel=4"
    MAVEN_OPTS+=" -Xms2g -XX:MaxInlineLevel=3 -XX:InlineSmallCode=500 -XX:FreqInlineSize=60"
    copy=$(mktemp -d)
    trap 'rm -rf "$copy"' EXIT
    tar c --exclude=target --exclude=.git --exclude=.ci/results . | tar x -C "$copy" &&
        cd "$copy" && maven -q verify -Plint -DskipTests -T1
)

# Scenarios, regression scripts, 5 % of the seeds, and samples of the matrix, sweep, models and planner's pools.
stage_simulations() {
    slow_tests -pl core/sim -am -Dsurefire.includes="$SIMULATIONS" -DforkCount=1 -DexcludedGroups=planted \
        -Dliveset.planner.percent=$planner_percent
}

# Planted bugs, and the traces that are checked against the models.
# Each bug loads all classes again, so the optimizing compiler would start over each time.
stage_planted() {
    tags="planted & ($tags)" slow_tests -pl core/sim -am -Dsurefire.includes="$SIMULATIONS" -DforkCount=1 "$QUICK_JIT"
}

# Tests with real threads, a keeper, etcd or a browser.
stage_libraries() { slow_tests -Dsurefire.excludes="$SIMULATIONS,$DRIVERS,$LARGE" -DforkCount=3 "$QUICK_JIT"; }

# Real daemons: failovers, the operator's guide, xapi, a short soak, and the upgrade.
stage_processes() {
    local released older='' step=''
    # Only a release has the time to build 0.7.0, whose upgrade must be refused, and 0.8.0, which is its next step.
    if [[ $tags != '!release' ]]; then
        older=$(.ci/released-jar ee37998e0) && step=$(.ci/released-jar 75e158b2b) || return
    fi
    released=$(.ci/released-jar) &&
        slow_its -Dliveset.released.jar="$released" -Dliveset.older.jar="$older" -Dliveset.step.jar="$step" \
            -Dit.forks=3 -Dfailsafe.excludes="$LIBVIRT,$TAKEOVERS,$STORAGE,$ENDURANCE,$BUSY"
}

# Real libvirt daemons, with their disks, recipes and random days.
stage_libvirt() { its_of "$LIBVIRT" -Dit.forks=2; }

# Restarts of a daemon under systemd.
# One at a time: a JVM that shares two cores with the daemons of other tests can start too late.
stage_takeovers() { its_of "$TAKEOVERS"; }

# The codec on JDK 25. A release adds all quick tests, and the slow ones that depend on the JDK.
# The codec chooses its memory access by the JDK. It gets no flag that would change that.
stage_jdk25() {
    local jvm=("-Djvm=$newer_jdk/bin/java" -Dtest.options=)
    if [[ -z $newer_jdk ]]; then
        echo "Skipped: there is no JDK 25 in $JVMS. Install one, or set LIVESET_JVMS to the directory that has it."
    elif [[ $stage == jdk25:quick ]]; then
        maven -q verify -Pbuilt "${jvm[@]}"
    elif [[ $stage == jdk25:slow ]]; then
        maven -q verify -Pfull,built "${jvm[@]}" -Dgroups=slow -Dsurefire.includes="$JDK_BOUND" -Dfailsafe.includes='**/HostIT.java'
    else
        maven -q package -Pfull,built "${jvm[@]}" -pl core/codec -am -Dgroups="$tags" -Dsurefire.includes="$CODEC" "$QUICK_JIT"
    fi
}

# usage: scenarios PATTERN
scenarios() {
    maven -q verify -Pe2e,built -pl examples -am -Dgroups="$tags" -Dit.test="$1E2E" -Dfailsafe.failIfNoSpecifiedTests=false
}

# A power cut on emulated machines, and persistent reservations. A release has all scenarios.
stage_machines() {
    if [[ $stage == *:* ]]; then
        scenarios "$1"
    else
        scenarios '*' && stage_drivers
    fi
}

# The fire drill, persistent reservations, and the clients of Ceph and NFS on a real kernel.
stage_drivers() {
    slow_tests -pl examples -am -Dsurefire.includes="$DRIVERS" -Djunit.jupiter.execution.parallel.enabled=true "$QUICK_JIT"
}

# Every configuration of the models.
stage_models() { bounded core/models/check all; }

# All seeds of the tests that use the class Campaign. Other random tests keep their defaults.
# The part is a range of initials.
stage_seeds() {
    local classes
    classes=$(LC_ALL=C grep -rlE 'Campaign\.(play|seeds|share)' core/sim/src/test/java --include="[$1]*Test.java" |
        sed 's|.*/|**/|' | paste -sd,)
    maven -q package -Pfull,built -pl core/sim -am -Dsurefire.includes="${classes:?no test has these initials}" \
        -Dliveset.sim.percent=100
}

# Every pair of an operation and a fault.
# The part begins with the timings: those of "pool create", or those of an embedded member and the majority policy.
stage_matrix() { simulate --timings "${1%%/*}" --pairs "${1#*/}/*"; }

# Every degree of each fault.
stage_sweep() { slow_tests -pl core/sim -am -Dsurefire.includes='**/SweepTest.java' -Dliveset.sweep="$1/*"; }

# Each version has seeds of its own, and a repeated stage plays the same ones again.
first_seed() { echo $(($(version | cksum | cut -d' ' -f1) % 100000 * 10000)); }

# Patch nights, 100 each: quiet, with a host's death, against plans, with a damaged host, and of plain reboots.
stage_nights() {
    local first method count=100
    first=$(first_seed)
    case $1 in
        quiet) method=shouldGo ;;
        death) method=shouldRun ;;
        plan) method=shouldDo ;;
        reboots) method=shouldReboot count=50 ;;
        damage) method=shouldStop ;;
    esac
    slow_tests -pl core/sim -am -Dtest="NightsTest#$method*" -Dsurefire.failIfNoSpecifiedTests=false \
        -Dliveset.nights="$((first + 1))-$((first + count))"
}

# 200 clouds of 16 hosts and 20 tenants, each with its chores and faults.
stage_clouds() {
    local first
    first=$(first_seed)
    slow_tests -pl core/sim -am -Dtest=CloudsTest -Dsurefire.failIfNoSpecifiedTests=false \
        -Dliveset.clouds="$((first + 1))-$((first + 200))"
}

# Simulated years of a pool's life, every second one with automatic rebalancing.
stage_years() {
    local first
    first=$(first_seed)
    slow_tests -pl core/sim -am -Dsurefire.includes='**/YearsTest.java' \
        -Dliveset.years=$((first + ${1%-*}))-$((first + ${1#*-}))
}

# 1,000 random schedules under each policy, and 20 on 16 full hosts.
stage_campaign() {
    local all=(--seed "$(first_seed)" --other-hands --strange-hosts --successors --changes --operations --guest-faults
        --sick-parts --remounts --allow-rare)
    case $1 in
        xenserver | majority) simulate "${all[@]}" --policy "$1" --hosts 2-5 --schedules 1000 ;;
        large) simulate "${all[@]}" --full-hosts --hosts 16 --schedules 20 ;;
    esac
}

# Random days of virsh commands, chores and faults, on two libvirt daemons without shared locks.
stage_days() {
    local first
    first=$(first_seed)
    its_of '**/RandomDaysIT.java' -Dliveset.days=$((first + ${1%-*}))-$((first + ${1#*-}))
}

# 50 rounds in which three daemons get random commands and are killed.
stage_soak() { its_of '**/SoakIT.java' -Dliveset.soak.rounds=50 -Dliveset.soak.seed="$(first_seed)"; }

# Looks for leaks in a daemon that stays up for an hour among 200 VMs, clients and failovers.
stage_endurance() { its_of "$ENDURANCE"; }

# Restarts and kills a daemon beside six busy loops for each processor.
stage_busy() { its_of "$BUSY"; }

# Failovers on Ceph, NBD and etcd.
stage_storage() { its_of "$STORAGE"; }

# A failover among 32 real members on a slow disk.
# They share one JVM, and each may take 128 MiB to read the statefile.
stage_large() { slow_tests -pl core/member -am -Dsurefire.includes="$LARGE" -Dtest.options=-XX:MaxDirectMemorySize=4g; }

# Two emulated Xen hosts.
stage_xen() { scenarios 'Xen*'; }

# The operator's guide on emulated Debian machines. See examples/debian/run help.
# The machines are stopped after a failure too, because the next stage needs the cores. Their last words go into the log.
stage_debian() (
    released=$(.ci/released-jar) || exit
    released=${released%.jar}.deb
    trap 'examples/debian/run "$released" stop' EXIT
    bounded examples/debian/run "$released" "$1" && exit
    tail -n 100 "${LIVESET_DEBIAN_DIR:-/var/tmp/liveset-debian}"/run/*.console
    bounded examples/debian/run "$released" report
    exit 1
)
