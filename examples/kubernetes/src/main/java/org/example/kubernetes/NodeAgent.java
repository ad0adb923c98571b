package org.example.kubernetes;

import dev.liveset.member.Member;
import dev.liveset.observer.Fate;
import dev.liveset.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;
import org.example.kubernetes.Cluster.Node;
import org.example.kubernetes.Cluster.Pod;
import org.example.kubernetes.Cluster.Taint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The agent's decisions. A host records its incarnation in its node before its kubelet starts, and the master taints a
 * node only if the recorded incarnation is fenced. Both writes are conditional on the version that was read, so a late
 * taint fails once the next incarnation has registered.
 */
final class NodeAgent implements Scheduler {
    static final Duration POLL_PERIOD = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(NodeAgent.class);
    private static final int ATTEMPTS = 5;

    private final String name;
    private final Supplier<Member> member;
    private final Cluster cluster;
    private final Kubelet kubelet;

    /** Tainted nodes that may still have pods. If this process ends, Kubernetes deletes those itself, but later. */
    private final Set<String> evicting = new ConcurrentSkipListSet<>();

    NodeAgent(String name, Supplier<Member> member, Cluster cluster, Kubelet kubelet) {
        this.name = name;
        this.member = member;
        this.cluster = cluster;
        this.kubelet = kubelet;
    }

    /** Liveset keeps the fence on the statefile, and repeats this call on any master until it has returned. */
    @Override
    public void restartVmsOf(Fate fenced) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Node node = cluster.nodeOf(fenced.host()).orElse(null);
            if (node == null) {
                LOG.warn("No node is tainted, because the host has registered in none: {}", fenced);
                return;
            }
            if (!needsTaint(node, fenced) || cluster.taint(node)) {
                evicting.add(node.name());
                cluster.report(node, fenced);
                LOG.info("Node {} was fenced: {}", node.name(), fenced.evidence());
                return;
            }
        }
        throw new IllegalStateException("its node keeps changing");
    }

    private boolean needsTaint(Node node, Fate fenced) {
        Fate recorded = node.incarnation() == fenced.incarnation()
                ? fenced
                : member.get().fate(fenced.host(), node.incarnation());
        if (node.taint() != Taint.NONE || node.incarnation() == 0 || !recorded.isFenced()) {
            return false;
        }
        // Otherwise a blackout would taint every node, and leave none to run the pods that detach volumes.
        if (member.get().fate(fenced.host()).kind() == Fate.Kind.ALIVE) {
            throw new IllegalStateException("it is back, and keeps its pods once it has reached the API server");
        }
        return true;
    }

    @Override
    public boolean hasVmsHere() {
        return kubelet.mayRunPods();
    }

    /** Does the periodic work, and returns why the kubelet may not start. Throws if the API server fails. */
    Optional<String> poll() {
        Optional<String> obstacle = register();
        kubelet.allow(obstacle.isEmpty());
        evicting.removeIf(this::finishEviction);
        return obstacle;
    }

    private Optional<String> register() {
        OptionalLong own = member.get().protectedIncarnation();
        if (own.isEmpty()) {
            return Optional.of("this host is not in the pool with an armed watchdog");
        }
        Node node = cluster.node(name).orElse(null);
        if (node == null) {
            return Optional.empty(); // The kubelet creates the node, which cannot be tainted until it has a record.
        } else if (node.taint() == Taint.FOREIGN) {
            return Optional.of("the node has an out-of-service taint that is not Liveset's; remove it");
        } else if (node.taint() == Taint.OURS) {
            evicting.add(name);
            List<String> left = new ArrayList<>();
            cluster.podsToEvict(name).forEach(pod -> left.add("pod " + pod.namespace() + "/" + pod.name()));
            cluster.attachments(name).forEach(attachment -> left.add("volume attachment " + attachment));
            if (!left.isEmpty()) {
                return Optional.of("the node still has " + String.join(", ", left));
            }
        } else if (node.incarnation() == own.getAsLong()) {
            return Optional.empty();
        }
        return cluster.register(node, member.get().id(), own.getAsLong())
                ? Optional.empty()
                : Optional.of("the node has just changed, and is read again");
    }

    /** Does at once what Kubernetes does after it has noticed the node's silence. Returns whether nothing is left. */
    private boolean finishEviction(String node) {
        List<Pod> pods = cluster.podsToEvict(node);
        // Only a taint that is read after the pods proves that none of them is running.
        if (cluster.node(node).filter(now -> now.taint() == Taint.OURS).isEmpty()) {
            return true;
        }
        pods.stream().filter(Pod::terminating).forEach(cluster::forceDelete);
        return pods.isEmpty();
    }
}
