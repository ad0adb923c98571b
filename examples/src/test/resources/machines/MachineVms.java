import dev.liveset.VmId;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The hypervisor of an emulated machine, which runs vm.c. It takes libvirt's place in the README's example. */
class MachineVms implements Hypervisor {
    private final Map<VmId, Process> processes = new ConcurrentHashMap<>();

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
            processes.put(vm.vm(), command.inheritIO().start());
        }
    }

    @Override
    public void stop(VmId vm, Permit permit) throws Exception {
        Process process = processes.get(vm);
        if (process != null) {
            process.destroyForcibly().waitFor();
        }
    }
}
