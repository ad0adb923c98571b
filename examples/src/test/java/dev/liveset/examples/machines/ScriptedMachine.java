package dev.liveset.examples.machines;

import dev.liveset.examples.machines.Timeline.Entry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A standalone {@link Machine} that runs a script. A test steps through what happens, in order: the console lines that
 * begin with {@code guest:}, and the emulator's {@code WATCHDOG} and {@code RESET} events.
 */
final class ScriptedMachine implements AutoCloseable {
    private static final String FROM_GUEST = "guest: ";
    private static final String EVENT = "EVENT ";

    private final Timeline timeline;
    private final Machine machine;
    private int consumed;

    private ScriptedMachine(Timeline timeline, Machine machine) {
        this.timeline = timeline;
        this.machine = machine;
    }

    /**
     * Boots a machine, or skips the test if none is available. Its timeline is {@code target/machines/NAME.log}.
     *
     * @param script a busybox script; {@code $CLASSPATH} contains the program and the library
     */
    static ScriptedMachine start(String name, MachineHardware hardware, Class<?> program, String script)
            throws Exception {
        MachineImage.writeStandaloneInitrd(hardware.directory().resolve("initrd"), program, script);
        Path logs = Files.createDirectories(Path.of("target/machines"));
        Timeline timeline = new Timeline(logs.resolve(name + ".log"));
        Machine machine = new Machine(hardware, timeline);
        ScriptedMachine started = new ScriptedMachine(timeline, machine);
        try {
            machine.powerOn();
            return started;
        } catch (RuntimeException e) {
            started.close();
            throw e;
        }
    }

    /** Returns the next step. Fails if it does not begin with this text, or does not come in time. */
    Entry expect(String beginning, int seconds) {
        timeline.awaitThat("the next step is '" + beginning + "'", seconds, () -> steps().size() > consumed);
        Entry next = steps().get(consumed++);
        if (!next.what().startsWith(beginning)) {
            throw new AssertionError("expected '" + beginning + "' but got " + next + "\n" + transcript());
        }
        return next;
    }

    /** Like {@link #expect}, but first skips resets: the emulator can report one reset several times. */
    Entry expectAfterResets(String beginning, int seconds) {
        Entry next = expect("", seconds);
        while (next.what().startsWith("RESET")) {
            next = expect("", seconds);
        }
        consumed--;
        return expect(beginning, seconds);
    }

    private List<Entry> steps() {
        return timeline.all(0, ScriptedMachine::isStep).stream()
                .map(ScriptedMachine::withoutPrefix)
                .toList();
    }

    private static boolean isStep(Entry entry) {
        return !entry.who().equals("test")
                && (entry.what().contains(FROM_GUEST) || entry.what().matches(EVENT + "(WATCHDOG|RESET).*"));
    }

    private static Entry withoutPrefix(Entry step) {
        String prefix = step.what().contains(FROM_GUEST) ? FROM_GUEST : EVENT;
        String what = step.what().substring(step.what().indexOf(prefix) + prefix.length());
        return new Entry(step.seconds(), step.who(), what);
    }

    String transcript() {
        return timeline.transcript();
    }

    @Override
    public void close() {
        machine.close();
        timeline.close();
    }
}
