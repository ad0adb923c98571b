package dev.liveset.member;

import java.util.EnumSet;
import java.util.Set;

/** Refuses builder settings that cancel each other. */
final class Contradictions {
    enum Setting {
        WATCHDOG,
        SHADOW,
        VMS,
        OWN_SCHEDULER,
        PLANNER
    }

    private final Set<Setting> given = EnumSet.noneOf(Setting.class);

    void note(Setting setting) {
        given.add(setting);
    }

    void refuse() {
        String scheduler = "scheduler(...) or livesetOnly(...)";
        refuse(given.contains(Setting.WATCHDOG) && given.contains(Setting.SHADOW), "watchdog(...)", "shadow()");
        refuse(given.contains(Setting.OWN_SCHEDULER) && given.contains(Setting.VMS), "vms(...)", scheduler);
        refuse(given.contains(Setting.OWN_SCHEDULER) && given.contains(Setting.PLANNER), "planner(...)", scheduler);
    }

    static void refuse(boolean hasBoth, String one, String other) {
        if (hasBoth) {
            throw new IllegalStateException("a member takes either " + one + " or " + other + ", not both");
        }
    }
}
