package dev.liveset.sim.faults;

import java.util.Locale;

/**
 * The actions available in a timeline. Each constant's comment shows its arguments. A fault ends after its duration.
 *
 * <p>The order of the constants matters: faults are between {@link #POWER_ON} and {@link #ENABLE_HA}, and expectations
 * start at {@link #EXPECT_ONLINE}.
 */
public enum Verb {
    /** {@code power-on h1}: powers the host on, or starts it again after a clean leave. */
    POWER_ON(Shape.HOST),
    /** {@code power-off h1 for 10}: cuts the host's power. */
    POWER_OFF(Shape.HOST_TIME),
    /** {@code reset h1}: the machine reboots immediately. */
    RESET(Shape.HOST),
    /** {@code crash-agent h1}: the agent's process dies, and the VMs keep running. */
    CRASH_AGENT(Shape.HOST),
    /** {@code freeze h1 for 3}: the agent's process pauses. */
    FREEZE(Shape.HOST_TIME),
    /** {@code freeze-in-step h1 for 3}: like freeze, but between a decision and its effects. */
    FREEZE_IN_STEP(Shape.HOST_TIME),
    /** {@code reset-in-step h1}: like reset, but between a decision and its effects. */
    RESET_IN_STEP(Shape.HOST),
    /** {@code suspend h1 for 3}: the whole machine pauses. Its watchdog keeps counting, and its clock jumps ahead. */
    SUSPEND(Shape.HOST_TIME),
    /** {@code suspend-still h1 for 3}: like suspend, but the clock stops too. */
    SUSPEND_STILL(Shape.HOST_TIME),
    /** {@code lose-master-at 5}: resets the master during the fifth master-only action from now. */
    LOSE_MASTER_AT(Shape.NUMBER),
    /** {@code watchdog-early h1 for 10}: the watchdog fires as early as its tolerance allows. */
    WATCHDOG_EARLY(Shape.HOST_TIME),
    /** {@code watchdog-late h1 for 10}: the watchdog fires as late as its tolerance allows. */
    WATCHDOG_LATE(Shape.HOST_TIME),
    /** {@code break-watchdog h1}: the watchdog never fires again, so the run guarantees nothing. */
    BREAK_WATCHDOG(Shape.HOST),
    /** {@code lose-watchdog h1 for 10}: the device is missing when the agent tries to arm it. */
    LOSE_WATCHDOG(Shape.HOST_TIME),
    /** {@code misconfigure h1 for 10}: the host's agents get a host list that lacks the host itself. */
    MISCONFIGURE(Shape.HOST_TIME),
    /** {@code cut-network h1 for 10}: unplugs the host's network cables. The host sees the loss of carrier. */
    CUT_NETWORK(Shape.HOST_TIME),
    /** {@code cut-link h1 h2 for 10}: drops all traffic between two hosts. Neither can see why. */
    CUT_LINK(Shape.HOST_HOST_TIME),
    /** {@code cut-one-way h1 h2 for 10}: drops all traffic from the first host to the second. */
    CUT_ONE_WAY(Shape.HOST_HOST_TIME),
    /** {@code split 1100 for 10}: drops all traffic between the hosts marked 1 and those marked 0. */
    SPLIT(Shape.SET_TIME),
    /** {@code cut-all-links for 10}: turns off the only switch. All traffic is dropped, and no port has a carrier. */
    CUT_ALL_LINKS(Shape.TIME),
    /** {@code mute-switch for 10}: drops all traffic, but the switch's ports stay up. */
    MUTE_SWITCH(Shape.TIME),
    /** {@code lose-packets 30 for 10}: this percentage of all datagrams is lost. */
    LOSE_PACKETS(Shape.NUMBER_TIME),
    /** {@code lose-on-link 30 h1 h2 for 10}: this percentage of the datagrams between two hosts is lost. */
    LOSE_ON_LINK(Shape.NUMBER_HOST_HOST_TIME),
    /** {@code lose-on-card 90 h1 for 10}: this percentage of the datagrams to and from the host is lost. */
    LOSE_ON_CARD(Shape.NUMBER_HOST_TIME),
    /** {@code lose-sent 90 h1 for 10}: this percentage of the datagrams from the host is lost. */
    LOSE_SENT(Shape.NUMBER_HOST_TIME),
    /** {@code lose-received 90 h1 for 10}: this percentage of the datagrams to the host is lost. */
    LOSE_RECEIVED(Shape.NUMBER_HOST_TIME),
    /** {@code delay-packets 800 for 10}: datagrams are delayed by up to this many milliseconds, and reordered. */
    DELAY_PACKETS(Shape.NUMBER_TIME),
    /** {@code repeat-packets 30 for 10}: this percentage of all datagrams arrives twice. */
    REPEAT_PACKETS(Shape.NUMBER_TIME),
    /** {@code corrupt-packets 30 for 10}: this percentage of all datagrams arrives corrupted. */
    CORRUPT_PACKETS(Shape.NUMBER_TIME),
    /** {@code lose-network 2 for 10}: the second network drops all traffic. */
    LOSE_NETWORK(Shape.NUMBER_TIME),
    /** {@code pull-cable 2 h1 for 10}: unplugs the host's cable to the second network. */
    PULL_CABLE(Shape.NUMBER_HOST_TIME),
    /** {@code cut-link-on 2 h1 h2 for 10}: like cut-link, but only on the second network. */
    CUT_LINK_ON(Shape.NUMBER_HOST_HOST_TIME),
    /** {@code cut-one-way-on 2 h1 h2 for 10}: like cut-one-way, but only on the second network. */
    CUT_ONE_WAY_ON(Shape.NUMBER_HOST_HOST_TIME),
    /** {@code split-on 2 1100 for 10}: like split, but only on the second network. */
    SPLIT_ON(Shape.NUMBER_SET_TIME),
    /** {@code hang-storage h1 for 10}: I/O does not return. */
    HANG_STORAGE(Shape.HOST_TIME),
    /** {@code fail-storage h1 for 10}: I/O returns errors. */
    FAIL_STORAGE(Shape.HOST_TIME),
    /** {@code slow-storage h1 for 10}: I/O takes forty times as long. */
    SLOW_STORAGE(Shape.HOST_TIME),
    /** {@code storage-latency 4000 all for 10}: each I/O of these hosts takes this many milliseconds longer. */
    STORAGE_LATENCY(Shape.NUMBER_SET_TIME),
    /** {@code random-latency 4000 all for 10}: like storage-latency, but exponentially distributed with this mean. */
    RANDOM_LATENCY(Shape.NUMBER_SET_TIME),
    /** {@code stall-read h1 for 3}: delays the host's next read by this duration. */
    STALL_READ(Shape.HOST_TIME),
    /** {@code stall-write h1 for 3}: delays the host's next write by this duration. */
    STALL_WRITE(Shape.HOST_TIME),
    /** {@code hang-all-storage for 10}: like hang-storage, but for every host. */
    HANG_ALL_STORAGE(Shape.TIME),
    /** {@code fail-all-storage for 10}: like fail-storage, but for every host. */
    FAIL_ALL_STORAGE(Shape.TIME),
    /** {@code unmount 110 for 10}: the handles of these hosts go stale for good, and no disk can be opened meanwhile. */
    UNMOUNT(Shape.SET_TIME),
    /** {@code hang-handle h1 for 700}: the host's open handles hang beyond their deadline, but new ones work. */
    HANG_HANDLE(Shape.HOST_TIME),
    /** {@code mount-replica 110 for 10}: the handles go stale, and the name leads to a copy from that moment. */
    MOUNT_REPLICA(Shape.SET_TIME),
    /** {@code mount-follower 110 for 10}: like mount-replica, but the copy also gets the writes to the original. */
    MOUNT_FOLLOWER(Shape.SET_TIME),
    /** {@code mount-snapshot 110 for 10}: like mount-replica, but the handles work for three more cycles. */
    MOUNT_SNAPSHOT(Shape.SET_TIME),
    /** {@code mount-mirror 110 for 10}: like mount-follower, for the disk that a host only writes during a move. */
    MOUNT_MIRROR(Shape.SET_TIME),
    /** {@code fail-regions 110 for 10}: these hosts can write the sections, but no region. */
    FAIL_REGIONS(Shape.SET_TIME),
    /** {@code late-goodbye h1 for 100}: the first write of the host's goodbye fails, and lands when this fault ends. */
    LATE_GOODBYE(Shape.HOST_TIME),
    /** {@code tear-writes h1 for 10}: writes land only partly, and return errors. */
    TEAR_WRITES(Shape.HOST_TIME),
    /** {@code delay-writes h1 for 10}: writes return errors, but still land later. */
    DELAY_WRITES(Shape.HOST_TIME),
    /**
     * {@code lose-writes h1 for 10}: writes succeed but never land. This breaks the assumptions, so the pool need not
     * make progress.
     */
    LOSE_WRITES(Shape.HOST_TIME),
    /**
     * {@code stale-reads h1 for 10}: reads often return old data, from the time at which the fault began. This breaks
     * the assumptions, so the pool need not make progress.
     */
    STALE_READS(Shape.HOST_TIME),
    /** {@code truncate-disk 20 for 10}: truncates the disk to this many KiB. */
    TRUNCATE_DISK(Shape.NUMBER_TIME),
    /** {@code rot-section h1}: a bit of the host's section flips on the disk. */
    ROT_SECTION(Shape.HOST),
    /** {@code bad-block h1}: the host's section is unreadable until it is written. Not used in random schedules. */
    BAD_BLOCK(Shape.HOST),
    /** {@code dead-block h1 for 60}: the host's section cannot be read or written. Not used in random schedules. */
    DEAD_BLOCK(Shape.HOST_TIME),
    /**
     * {@code blind h1 h2 for 60}: the first host cannot read the second one's section, although other hosts can. Not
     * used in random schedules.
     */
    BLIND(Shape.HOST_HOST_TIME),
    /** {@code rot-region h1}: a bit flips in one of the manifest or table slots that the host has written. */
    ROT_REGION(Shape.HOST),
    /** {@code rot-global}: a bit of the global section flips on the disk. */
    ROT_GLOBAL(Shape.NOTHING),
    /** {@code wipe-global}: the global section becomes zeros. */
    WIPE_GLOBAL(Shape.NOTHING),
    /** {@code wipe-manifest h1}: both slots of the host's manifest become zeros. */
    WIPE_MANIFEST(Shape.HOST),
    /** {@code replace-statefile}: the statefile is formatted for another generation of the pool. */
    REPLACE_STATEFILE(Shape.NOTHING),
    /** {@code replace-global for 10}: another pool's global section replaces this pool's, which is then restored. */
    REPLACE_GLOBAL(Shape.TIME),
    /**
     * {@code hang-calls h1 for 10}: the host's hypervisor calls miss their deadline, and may or may not take effect.
     */
    HANG_CALLS(Shape.HOST_TIME),
    /** {@code slow-calls h1 for 10}: calls take as long as their deadline allows. */
    SLOW_CALLS(Shape.HOST_TIME),
    /** {@code fail-calls h1 for 10}: calls return failures. */
    FAIL_CALLS(Shape.HOST_TIME),
    /** {@code throw-starts h1 for 10}: each start throws, while other calls work. */
    THROW_STARTS(Shape.HOST_TIME),
    /** {@code throw-stops h1 for 10}: each stop throws, while other calls work. */
    THROW_STOPS(Shape.HOST_TIME),
    /** {@code throw-migrations h1 for 10}: each migration throws, while other calls work. */
    THROW_MIGRATIONS(Shape.HOST_TIME),
    /** {@code throw-listings h1 for 10}: each listing throws, while other calls work. */
    THROW_LISTINGS(Shape.HOST_TIME),
    /** {@code fail-health h1 for 10}: the management agent is unhealthy, and restarts do not help. */
    FAIL_HEALTH(Shape.HOST_TIME),
    /** {@code hang-health h1 for 10}: checks and restarts of the management agent do not return. */
    HANG_HEALTH(Shape.HOST_TIME),
    /** {@code block-health h1 for 10}: checks of the management agent cannot start, and restarts fail. */
    BLOCK_HEALTH(Shape.HOST_TIME),
    /** {@code hang-power h1 for 10}: the host's power fencer hangs, and answers late. */
    HANG_POWER(Shape.HOST_TIME),
    /** {@code refuse-power h1 for 10}: the host's power fencer does nothing, and reports that. */
    REFUSE_POWER(Shape.HOST_TIME),
    /** {@code lie-power h1 for 10}: the host's power fencer does nothing, but reports that the host is off. */
    LIE_POWER(Shape.HOST_TIME),
    /** {@code cycle-power h1 for 10}: the host gets its power back right after a power fencer has cut it. */
    CYCLE_POWER(Shape.HOST_TIME),
    /** {@code cut-witness h1 for 10}: the host cannot reach the witness. Using this verb gives the pool a witness. */
    CUT_WITNESS(Shape.HOST_TIME),
    /** {@code lose-witness for 10}: no host can reach the witness. */
    LOSE_WITNESS(Shape.TIME),
    /** {@code power-off-together 1100 for 10}: cuts the power of all hosts marked 1 at the same time. */
    POWER_OFF_TOGETHER(Shape.SET_TIME),
    /** {@code crash-in-step h1}: like crash-agent, but between a decision and its effects. */
    CRASH_IN_STEP(Shape.HOST),
    /** {@code restart-agent h1 for 0.8}: the agent's process ends, and a new one starts after this duration. */
    RESTART_AGENT(Shape.HOST_TIME),
    /** {@code restart-in-step h1 for 0.8}: like restart-agent, but between a decision and its effects. */
    RESTART_IN_STEP(Shape.HOST_TIME),
    /** {@code fill-local-disk h1 for 10}: nothing can be written to the host's state directory. */
    FILL_LOCAL_DISK(Shape.HOST_TIME),
    /** {@code fail-local-disk h1 for 10}: the host's state directory can be neither read nor written. */
    FAIL_LOCAL_DISK(Shape.HOST_TIME),
    /** {@code lose-answers h1 for 10}: VM starts throw an exception, and the VMs come up seconds later or never. */
    LOSE_ANSWERS(Shape.HOST_TIME),
    /**
     * {@code other-hosts h1 for 10}: agents that start on the host get a host list without the last host, or with an
     * extra one.
     */
    OTHER_HOSTS(Shape.HOST_TIME),
    /** {@code other-timings h1 for 10}: agents that start on the host get slower timings. */
    OTHER_TIMINGS(Shape.HOST_TIME),
    /**
     * {@code last-release h1 for 10}: agents that start on the host send and understand only what the previous release
     * did.
     */
    LAST_RELEASE(Shape.HOST_TIME),
    /** {@code older-release h1 for 10}: they run a release from before that, which a running pool refuses. */
    OLDER_RELEASE(Shape.HOST_TIME),
    /** {@code no-goodbye h1 for 10}: its new agents neither say nor hear a goodbye. */
    NO_GOODBYE(Shape.HOST_TIME),
    /** {@code reinstall h1}: the machine boots with an empty state directory and a clock that is an hour behind. */
    REINSTALL(Shape.HOST),
    /** {@code copy-machine h1}: the machine hangs with its VMs, and a clone with a copy of its disk boots instead. */
    COPY_MACHINE(Shape.HOST),
    /** {@code lose-host h1}: the machine loses power and stays off. */
    LOSE_HOST(Shape.HOST),
    /** {@code restore-statefile}: the storage reverts to the last snapshot. */
    RESTORE_STATEFILE(Shape.NOTHING),
    /** {@code lose-statefile for 10}: the disk fails for all hosts, and the operator replaces it meanwhile. */
    LOSE_STATEFILE(Shape.TIME),
    /** {@code refuse-changes h1 for 10}: the host's dry run refuses every new configuration. */
    REFUSE_CHANGES(Shape.HOST_TIME),
    /** {@code fail-next-agent h1 for 10}: the dry run passes, but the agent for a new configuration cannot be built. */
    FAIL_NEXT_AGENT(Shape.HOST_TIME),
    /** {@code refuse-vm 1 h2 for 10}: the VM does not start on that host. */
    REFUSE_VM(Shape.NUMBER_HOST_TIME),
    /** {@code kill-vm 1 h2 for 10}: on that host, the VM is killed two seconds after each start. */
    KILL_VM(Shape.NUMBER_HOST_TIME),
    /** {@code panic-vm 1 h2 for 10}: on that host, the guest panics at boot and its process stays. */
    PANIC_VM(Shape.NUMBER_HOST_TIME),
    /** {@code lock-vm-disk 1 for 10}: the VM's disk is locked, so the VM starts on no host. */
    LOCK_VM_DISK(Shape.NUMBER_TIME),
    /** {@code lose-vm-disk 1 h2 for 10}: that host cannot reach the VM's disk, and pauses the VM if it runs there. */
    LOSE_VM_DISK(Shape.NUMBER_HOST_TIME),
    /** {@code hang-guest 1}: the guest stops answering the liveness probe until it is restarted. */
    HANG_GUEST(Shape.NUMBER),
    /** {@code degrade-host h1 for 10}: the host check fails. */
    DEGRADE_HOST(Shape.HOST_TIME),
    /** {@code refuse-migration h1 for 10}: live migrations from that host fail. */
    REFUSE_MIGRATION(Shape.HOST_TIME),
    /** {@code enable-ha}. */
    ENABLE_HA(Shape.NOTHING),
    /** {@code disable-ha}: VMs are not restarted. */
    DISABLE_HA(Shape.NOTHING),
    /** {@code invalidate-pool}: an operator on any host declares the pool invalid. */
    INVALIDATE_POOL(Shape.NOTHING),
    /**
     * {@code restore-pool}: an online host sets the pool to ACTIVE. If none is online, an offline tool sets it to INIT.
     */
    RESTORE_POOL(Shape.NOTHING),
    /** {@code tolerate 1}: sets the number of host failures to tolerate. */
    TOLERATE(Shape.NUMBER),
    /** {@code define-vm 1}: adds the protected VM vm1 to the pool. */
    DEFINE_VM(Shape.NUMBER),
    /** {@code start-vm 1 h2}: starts the VM, on that host if possible. */
    START_VM(Shape.NUMBER_HOST),
    /** {@code shutdown-vm 1}: shuts the VM down and keeps it down. */
    SHUTDOWN_VM(Shape.NUMBER),
    /** {@code move-vm 1 h2}. */
    MOVE_VM(Shape.NUMBER_HOST),
    /** {@code halt-vm 1}: the guest halts itself. */
    HALT_VM(Shape.NUMBER),
    /** {@code live-moves}: all hypervisors support live migration. Must come before any host is powered on. */
    LIVE_MOVES(Shape.NOTHING),
    /** Every hypervisor remembers how its VMs have ended, even while no process of Liveset runs. */
    REMEMBER_ENDS(Shape.NOTHING),
    /** {@code move-by-hand 1 h2}: another tool live-migrates the VM to that host, if both hypervisors respond. */
    MOVE_BY_HAND(Shape.NUMBER_HOST),
    /** {@code stop-by-hand 1}: an administrator stops the VM directly on its hypervisor. */
    STOP_BY_HAND(Shape.NUMBER),
    /** {@code pause-vm 1}: an administrator pauses the VM, or resumes it if it is paused. */
    PAUSE_VM(Shape.NUMBER),
    /** {@code autostart h1}: at the host's next boot, its hypervisor starts the VMs that ran there before. */
    AUTOSTART(Shape.HOST),
    /** {@code promote-vm 1}: the VM is restarted first. */
    PROMOTE_VM(Shape.NUMBER),
    /** {@code demote-vm 1}: the VM is restarted only if there is room. */
    DEMOTE_VM(Shape.NUMBER),
    /** {@code let-vm-halt 1}: the VM stays down if the guest halts itself. */
    LET_VM_HALT(Shape.NUMBER),
    /** {@code set-vm 1 prefer=h2}: sets one of the VM's attributes. */
    SET_VM(Shape.NUMBER_WORD),
    /** {@code keep-apart 1 always}: puts the VM in the anti-affinity group; the alternative is if-possible. */
    KEEP_APART(Shape.NUMBER_WORD),
    /** {@code set-rack h1 a}: names the host's rack. */
    SET_RACK(Shape.HOST_WORD),
    /** {@code tolerate-rack}: the pool must tolerate the loss of any one rack. */
    TOLERATE_RACK(Shape.NOTHING),
    /** {@code weigh h1 5}: the operator adds to the host's weight. */
    WEIGH(Shape.HOST_NUMBER),
    /** {@code yield-master h1}: makes the host give up the master lock and stop requesting it. */
    YIELD_MASTER(Shape.HOST),
    /** {@code ask-for-master h1}: makes the host request the master lock again. */
    ASK_FOR_MASTER(Shape.HOST),
    /** {@code leave h1}: asks the host to leave cleanly. */
    LEAVE(Shape.HOST),
    /** {@code shut-down h1}: the host's operating system shuts down, and the host leaves with its VMs. */
    SHUT_DOWN(Shape.HOST),
    /** {@code disarm h1}: asks the host to disarm its watchdog, even if VMs are running. */
    DISARM(Shape.HOST),
    /** {@code end h1}: asks the host to leave. It fences itself if it has running VMs. */
    END(Shape.HOST),
    /** {@code exclude h1}: notifies the host that it is excluded, so it leaves. */
    EXCLUDE(Shape.HOST),
    /**
     * {@code exclude-offline h1}: an offline tool sets the host's excluded flag on the disk. Skipped while the host is
     * online without its storage.
     */
    EXCLUDE_OFFLINE(Shape.HOST),
    /** {@code change-policy h1}: from now on the host's agents start with another fencing policy. */
    CHANGE_POLICY(Shape.HOST),
    /** {@code confirm-dead h1}: an operator who sees that the machine is off confirms that to the master. */
    CONFIRM_DEAD(Shape.HOST),
    /** {@code add-host h4}: adds the host to the pool, which has no slot for it until then. */
    ADD_HOST(Shape.HOST),
    /** {@code admit-host h3}: like {@code add-host}, but with a new random id. It takes over the slot if h3 was removed. */
    ADMIT_HOST(Shape.HOST),
    /** {@code keep-config h3 for 40}: the host's agents start with the configuration that it last ran. */
    KEEP_CONFIG(Shape.HOST_TIME),
    /** {@code remove-host h3}: removes the host from the pool permanently. */
    REMOVE_HOST(Shape.HOST),
    /** {@code stretch-timings 150}: sets all of the pool's timings to this percentage of their initial values. */
    STRETCH_TIMINGS(Shape.NUMBER),
    /** {@code take-timings patient}: switches the pool to the named timing preset. */
    TAKE_TIMINGS(Shape.WORD),
    /** {@code switch-policy}: switches the pool to the other policy. */
    SWITCH_POLICY(Shape.NOTHING),
    /** {@code move-statefile 50}: moves the statefile to a new disk with room for this many more VMs. */
    MOVE_STATEFILE(Shape.NUMBER),
    /** {@code forward-commands}: hosts forward pool commands to the master. Otherwise the operator finds the master. */
    FORWARD_COMMANDS(Shape.NOTHING),
    /** {@code own-scheduler}: hosts are built with {@code livesetOnly()}. Must come before any host is powered on. */
    OWN_SCHEDULER(Shape.NOTHING),
    /** {@code outside-scheduler 3}: like {@code own-scheduler}, and a scheduler outside the pool runs this many VMs. */
    OUTSIDE_SCHEDULER(Shape.NUMBER),
    /** {@code hide-machine-ids}: no machine has a hardware id. Must come before any host is powered on. */
    HIDE_MACHINE_IDS(Shape.NOTHING),
    /** {@code serial-disks}: each host's disk takes one call at a time. Must come before any host is powered on. */
    SERIAL_DISKS(Shape.NOTHING),
    /** {@code room 10000}: the statefile has room for this many VMs. Must come before any host is powered on. */
    ROOM(Shape.NUMBER),
    /** {@code fill-pool 450}: the pool has this many further VMs. Must come before any host is powered on. */
    FILL_POOL(Shape.NUMBER),
    /** {@code call-time 2000}: each start and stop of a VM takes this many milliseconds. */
    CALL_TIME(Shape.NUMBER),
    /** {@code migration-time 7000}: a migration takes this many milliseconds, if it has its host's link to itself. */
    MIGRATION_TIME(Shape.NUMBER),
    /** {@code use-key}: the pool has a key. Must come before any host is powered on. */
    USE_KEY(Shape.NOTHING),
    /** {@code change-key}: the key is changed in three steps, each with a restart of every agent. */
    CHANGE_KEY(Shape.NOTHING),
    /** {@code maintenance h1}: the host is put into maintenance. */
    MAINTENANCE(Shape.HOST),
    /** {@code host-on h1}: the host is taken out of maintenance. */
    HOST_ON(Shape.HOST),
    /** {@code cordon h1}: the host takes no new VMs. */
    CORDON(Shape.HOST),
    /** {@code uncordon h1}: the host takes VMs again. */
    UNCORDON(Shape.HOST),
    /** {@code allow-cold-moves h1}: a VM that cannot leave the host by live migration may be stopped instead. */
    ALLOW_COLD_MOVES(Shape.HOST),
    /** {@code reboot h1}: the machine shuts down cleanly and boots again. */
    REBOOT(Shape.HOST),
    /** {@code switch-off h1}: the machine shuts down cleanly and stays off. */
    SWITCH_OFF(Shape.HOST),
    /** {@code pool-off}: all VMs are stopped. */
    POOL_OFF(Shape.NOTHING),
    /** {@code pool-on}: the VMs that pool-off stopped start again. */
    POOL_ON(Shape.NOTHING),
    /** {@code stop-and-start 1 h2}: submits a stop and a start for the VM to that host at the same time. */
    STOP_AND_START(Shape.NUMBER_HOST),
    /** {@code ha-off-and-on h2}: submits commands to turn HA off and on to that host at the same time. */
    HA_OFF_AND_ON(Shape.HOST),
    /**
     * {@code edit-twice 1 h2}: concurrently edits the VM's memory on that host and its restart order on the next host.
     */
    EDIT_TWICE(Shape.NUMBER_HOST),
    /**
     * {@code run-foreign-vm h1}: from now on the host runs a VM that does not belong to the pool, even after a reboot.
     */
    RUN_FOREIGN_VM(Shape.HOST),
    /** {@code move-out 1}: another tool moves the VM to a machine outside the pool. */
    MOVE_OUT(Shape.NUMBER),
    /** {@code snapshot-statefile}: the storage takes a snapshot. */
    SNAPSHOT_STATEFILE(Shape.NOTHING),
    /** {@code expect-online 110}: exactly these hosts are online, each with exactly this liveset. */
    EXPECT_ONLINE(Shape.SET),
    /** {@code expect-died 100}: exactly these hosts have died since the start. */
    EXPECT_DIED(Shape.SET),
    /** {@code expect-vm 1 h2}: the VM is running on that host. */
    EXPECT_VM(Shape.NUMBER_HOST),
    /** {@code expect-vm-works 1}: the VM is running, and is not crashed, hung or paused by a disk error. */
    EXPECT_VM_WORKS(Shape.NUMBER),
    /** {@code expect-no-vm 1}: the VM is not running on any host. */
    EXPECT_NO_VM(Shape.NUMBER),
    /** {@code expect-master h2}: this host, and no other, holds the master lock. */
    EXPECT_MASTER(Shape.HOST),
    /** {@code expect-no-master}: no online host holds the master lock. */
    EXPECT_NO_MASTER(Shape.NOTHING),
    /** {@code expect-liveset h1 110}: the host's own view of its liveset is this set. */
    EXPECT_LIVESET(Shape.HOST_SET),
    /** {@code expect-rule-2 111}: exactly these hosts are running under survival rule 2. */
    EXPECT_RULE_2(Shape.SET),
    /**
     * {@code expect-death h1 NETWORK_LOST|watchdog}: the host's last death had one of these causes. A cause is a
     * verdict, watchdog, power or reset.
     */
    EXPECT_DEATH(Shape.HOST_WORD),
    /**
     * {@code expect-ended h1 BOOTJOIN_TIMEOUT}: the host's last agent ended with this code, or one of several. LEFT
     * means a clean leave.
     */
    EXPECT_ENDED(Shape.HOST_WORD),
    /** {@code expect-vm-among 1 011}: the VM runs once, on one of these hosts. */
    EXPECT_VM_AMONG(Shape.NUMBER_SET),
    /** {@code expect-starts 1 2}: the VM has been started this many times during the run. */
    EXPECT_STARTS(Shape.NUMBER_WORD),
    /** {@code expect-pool-state ACTIVE}: the global section on disk has this state. */
    EXPECT_POOL_STATE(Shape.WORD),
    /** {@code expect-answer REFUSED}: this was the master's most recent answer to an operator's command. */
    EXPECT_ANSWER(Shape.WORD),
    /** {@code expect-claims-nothing}: the run has broken the assumptions, and reports that. */
    EXPECT_CLAIMS_NOTHING(Shape.NOTHING);

    /** The arguments that a verb takes, in order. */
    public enum Shape {
        NOTHING(""),
        TIME("t"),
        HOST("h"),
        HOST_SET("hs"),
        HOST_TIME("ht"),
        HOST_HOST_TIME("hot"),
        HOST_NUMBER("hn"),
        HOST_WORD("hw"),
        NUMBER("n"),
        NUMBER_HOST("nh"),
        NUMBER_HOST_TIME("nht"),
        NUMBER_HOST_HOST_TIME("nhot"),
        NUMBER_SET("ns"),
        NUMBER_SET_TIME("nst"),
        NUMBER_TIME("nt"),
        NUMBER_WORD("nw"),
        SET("s"),
        SET_TIME("st"),
        WORD("w");

        /**
         * One letter per argument: h for a host, o for another host, s for a set, n for a number, w for a word, t for a
         * duration.
         */
        public final String arguments;

        public final boolean host;
        public final boolean other;
        public final boolean set;
        public final boolean number;
        public final boolean time;

        Shape(String arguments) {
            this.arguments = arguments;
            this.host = arguments.contains("h");
            this.other = arguments.contains("o");
            this.set = arguments.contains("s");
            this.number = arguments.contains("n");
            this.time = arguments.contains("t");
        }
    }

    private final Shape shape;

    Verb(Shape shape) {
        this.shape = shape;
    }

    public Shape shape() {
        return shape;
    }

    /** Returns whether this is a fault, as opposed to an operator action or an expectation. */
    public boolean isFault() {
        return ordinal() > POWER_ON.ordinal() && ordinal() < ENABLE_HA.ordinal();
    }

    /** Returns whether this fault concerns only VMs, and so must never take down a host. */
    public boolean isGuestFault() {
        return ordinal() >= REFUSE_VM.ordinal() && ordinal() <= REFUSE_MIGRATION.ordinal();
    }

    public boolean isExpectation() {
        return ordinal() >= EXPECT_ONLINE.ordinal();
    }

    /** Returns whether this fault may stall the pool forever, because writes are not durable or reads are stale. */
    public boolean endsLiveness() {
        return this == LOSE_WRITES || this == STALE_READS;
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
