import dev.liveset.VmId;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import java.io.File;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The hypervisor of an emulated machine, which runs vm.c. It takes libvirt's place in the README's example. */
class MachineVms implements Hypervisor {
    /** Has a file VM.PID for each start, from which the example's next process learns what is running. */
    private static final File STARTS = new File("/run/vms");

    private final Map<VmId, ProcessHandle> processes = new ConcurrentHashMap<>();

    MachineVms() {
        STARTS.mkdir();
        for (String name : STARTS.list()) {
            String[] parts = name.split("\\.");
            ProcessHandle.of(Long.parseLong(parts[1])).ifPresent(process -> processes.put(VmId.parse(parts[0]), process));
        }
    }

    @Override
    public Set<VmId> running() {
        processes.values().removeIf(process -> !process.isAlive());
        return Set.copyOf(processes.keySet());
    }

    @Override
    public void start(VmRecord vm, Permit permit) throws Exception {
        if (!running().contains(vm.vm())) {
            ProcessBuilder command = new ProcessBuilder(
                    System.getProperty("vm"), "start", vm.vm().toString(), vm.name(), System.getProperty("host"));
            command.environment().put("LIVESET_PIDFILE", "/run/vm.pid");
            ProcessHandle process = command.inheritIO().start().toHandle();
            processes.put(vm.vm(), process);
            new File(STARTS, vm.vm() + "." + process.pid()).createNewFile();
        }
    }

    @Override
    public void stop(VmId vm, Permit permit) throws Exception {
        ProcessHandle process = processes.get(vm);
        if (process != null) {
            process.destroyForcibly();
            process.onExit().get();
        }
    }
}
