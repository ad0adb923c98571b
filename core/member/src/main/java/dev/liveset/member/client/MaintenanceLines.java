package dev.liveset.member.client;

import dev.liveset.member.MaintenancePlan;
import dev.liveset.member.MaintenancePlan.Action;
import dev.liveset.member.MaintenancePlan.Step;
import dev.liveset.member.control.Line;
import java.util.ArrayList;
import java.util.List;

/** The text form of {@link MaintenancePlan}s: a line for each step, and then one for their plan. */
final class MaintenanceLines {
    private MaintenanceLines() {}

    static List<Line> write(List<MaintenancePlan> plans) {
        List<Line> lines = new ArrayList<>();
        for (MaintenancePlan plan : plans) {
            plan.steps()
                    .forEach(step -> lines.add(Line.of("step")
                            .with("vm", step.vm())
                            .with("action", step.action())
                            .with("to", step.destination().orElse(null))
                            .unless("", "why", step.why())
                            .flag("restarts", step.restarts())
                            .build()));
            lines.add(ValueText.with(Line.of("plan").with("host", plan.host()), plan.verdict())
                    .build());
        }
        return lines;
    }

    static List<MaintenancePlan> read(List<Line> lines) {
        List<MaintenancePlan> plans = new ArrayList<>();
        List<Step> steps = new ArrayList<>();
        for (Line line : lines) {
            if (line.kind().equals("step")) {
                Action action = line.constant("action", Action.class, Action.WAIT);
                steps.add(new Step(
                        line.id("vm"),
                        action,
                        line.has("to") ? line.id("to") : null,
                        line.text("why"),
                        action == Action.RESTART || line.flag("restarts")));
            } else if (line.kind().equals("plan")) {

                plans.add(new MaintenancePlan(line.id("host"), ValueText.result(line), steps));
                steps.clear();
            }
        }
        return plans;
    }
}
