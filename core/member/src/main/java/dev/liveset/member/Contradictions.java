package dev.liveset.member;

import java.util.ArrayList;
import java.util.List;

/** Finds builder settings that cancel each other. They are only reported, because released programs may have them. */
final class Contradictions {
    enum Setting {
        WATCHDOG,
        SHADOW,
        VMS,
        OWN_SCHEDULER,
        PLANNER
    }

    private final List<Setting> given = new ArrayList<>();

    void note(Setting setting) {
        given.add(setting);
    }

    /** Returns one warning for each contradiction. */
    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (given.contains(Setting.WATCHDOG) && given.contains(Setting.SHADOW)) {
            boolean isShadow = given.lastIndexOf(Setting.SHADOW) > given.lastIndexOf(Setting.WATCHDOG);
            warnings.add(both(
                    "watchdog(...) and shadow()",
                    isShadow ? "It runs without a watchdog, so its VMs are not protected" : "It arms the watchdog"));
        }
        if (given.contains(Setting.OWN_SCHEDULER) && given.contains(Setting.VMS)) {
            warnings.add(both("vms(...) and scheduler(...) or livesetOnly(...)", "Liveset starts no VM on this host"));
        }
        if (given.contains(Setting.OWN_SCHEDULER) && given.contains(Setting.PLANNER)) {
            warnings.add(both("planner(...) and scheduler(...) or livesetOnly(...)", "The planner is never asked"));
        }
        return warnings;
    }

    private static String both(String settings, String result) {
        return "The member was built with both " + settings + ". " + result + ". Remove one of the two settings.";
    }
}
