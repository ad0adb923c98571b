package org.example.kubernetes;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.liveset.member.MemberState;
import dev.liveset.observer.Fate;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Kubernetes in virtual time, with an agent and one stateful pod for each host. Like the real one it trusts the taint,
 * so a wrong taint makes a pod run twice. It also fails the test as soon as an agent breaks one of its own rules.
 */
final class SimulatedCluster implements Cluster {
    final Map<String, String> events = new LinkedHashMap<>();
    final List<String> tainted = new ArrayList<>();
    final Set<String> attached = new HashSet<>();
    boolean isDown;

    /** While this is not null, taints time out and wait here, as in a congested network. */
    @Nullable
    List<Node> delayedTaints;

    private final TestPool pool;
    private final Map<String, Node> nodes = new HashMap<>();
    private final Map<String, Machine> machines = new HashMap<>();
    private final List<Workload> workloads = new ArrayList<>();
    private int version;

    private static final class Workload {
        final UUID vm;
        int generation;

        @Nullable
        String node;

        boolean isTerminating;

        Workload(UUID vm, String node) {
            this.vm = vm;
            this.node = node;
        }

        Pod pod() {
            return new Pod("default", vm.toString(), vm + "/" + generation, isTerminating);
        }

        void replace() {
            generation++;
            node = null;
            isTerminating = false;
        }
    }

    /** One boot of a machine. Its kubelet also stands in for the scheduler, and takes pods that have no node. */
    private final class Machine implements Kubelet {
        final TestHost host;
        final NodeAgent agent;
        boolean hasStarted;
        boolean isDrained;

        Machine(TestHost host) {
            this.host = host;
            agent = new NodeAgent(host.name(), host::member, SimulatedCluster.this, this);
        }

        @Override
        public void allow(boolean mayStart) {
            hasStarted |= mayStart;
        }

        @Override
        public boolean mayRunPods() {
            return hasStarted && !isDrained;
        }

        void tick() {
            if (isDown) {
                return;
            }
            agent.poll();
            // A shutdown that the pool has refused is called off.
            isDrained &= host.member().state() != MemberState.ONLINE;
            if (mayRunPods()) {
                assertNotEquals(Taint.OURS, taintOf(host.name()), "a kubelet runs on the tainted node " + host);
                for (Workload workload : workloads) {
                    if (workload.node == null || host.name().equals(workload.node) && !workload.isTerminating) {
                        workload.node = host.name();
                        assertDoesNotThrow(() -> host.startVm(workload.vm));
                    }
                }
            }
        }
    }

    SimulatedCluster(TestPool pool) {
        this.pool = pool;
        pool.hosts().forEach(host -> nodes.put(host.name(), new Node(host.name(), "0", 0, Taint.NONE)));
        pool.eachHost((host, member) -> {
            Machine machine = new Machine(host);
            machines.put(host.name(), machine);
            member.scheduler(machine.agent);
            host.every(NodeAgent.POLL_PERIOD, machine::tick);
        });
        pool.beforeShutdown(this::drain);
        pool.runUntil(() -> machines.values().stream().allMatch(Machine::mayRunPods));
        pool.hosts()
                .forEach(host -> workloads.add(new Workload(pool.startVm("pod-" + host, host.name()), host.name())));
    }

    /** Only a running machine can confirm that its pods have stopped. */
    void drain(TestHost host) {
        machines.get(host.name()).isDrained = true;
        for (Workload workload : workloads) {
            if (host.isRunning() && host.name().equals(workload.node)) {
                assertDoesNotThrow(() -> host.stopVm(workload.vm));
                workload.replace();
            }
        }
    }

    NodeAgent agent(String node) {
        return machines.get(node).agent;
    }

    Taint taintOf(String node) {
        return nodes.get(node).taint();
    }

    void setTaint(String node, Taint taint) {
        write(nodes.get(node), nodes.get(node).incarnation(), taint);
    }

    private boolean write(Node read, long incarnation, Taint taint) {
        return nodes.replace(read.name(), read, new Node(read.name(), Integer.toString(++version), incarnation, taint));
    }

    private Stream<Workload> on(String node) {
        return workloads.stream().filter(workload -> node.equals(workload.node));
    }

    @Override
    public Optional<Node> node(String name) {
        if (isDown) {
            throw new IllegalStateException("the API server is down");
        }
        return Optional.of(nodes.get(name));
    }

    @Override
    public Optional<Node> nodeOf(UUID host) {
        return node(pool.host(host).name());
    }

    @Override
    public boolean taint(Node node) {
        if (delayedTaints != null) {
            delayedTaints.add(node);
            throw new IllegalStateException("the request has timed out");
        } else if (!write(node, node.incarnation(), Taint.OURS)) {
            return false;
        }
        tainted.add(node.name());
        on(node.name()).forEach(workload -> workload.isTerminating = true);
        return true;
    }

    @Override
    public boolean register(Node node, UUID host, long incarnation) {
        if (node.taint() != Taint.NONE) {
            assertEquals(List.of(), podsToEvict(node.name()));
        }
        return write(node, incarnation, Taint.NONE);
    }

    @Override
    public List<Pod> podsToEvict(String node) {
        return on(node).map(Workload::pod).toList();
    }

    @Override
    public List<String> attachments(String node) {
        return attached.contains(node) ? List.of("disk") : List.of();
    }

    @Override
    public void forceDelete(Pod pod) {
        workloads.stream().filter(workload -> workload.pod().equals(pod)).forEach(Workload::replace);
    }

    @Override
    public void report(Node node, Fate fenced) {
        events.putIfAbsent(node.name() + "/" + fenced.incarnation(), fenced.evidence());
    }
}
