package org.example.kubernetes;

import dev.liveset.observer.Fate;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** What the agent needs from Kubernetes. Every read is current. A call that throws may still take effect later. */
interface Cluster {
    /** Whose out-of-service taint a node has. */
    enum Taint {
        NONE,
        OURS,
        FOREIGN
    }

    /** A node at one resource version, with the incarnation that may run its pods, or 0 if none is recorded. */
    record Node(String name, String version, long incarnation, Taint taint) {}

    /** A pod that is {@code terminating} waits for its kubelet to confirm its end, and is never started again. */
    record Pod(String namespace, String name, String uid, boolean terminating) {}

    Optional<Node> node(String name);

    /** Returns the node in which this host has registered, even if the host is no longer in the pool. */
    Optional<Node> nodeOf(UUID host);

    /** Adds our taint. Returns false, and does nothing, if the node has changed since it was read. */
    boolean taint(Node node);

    /** Records the incarnation and removes our taint in one write, on the same condition as {@link #taint}. */
    boolean register(Node node, UUID host, long incarnation);

    /** Returns the node's pods, except those that stay because they tolerate our taint for good. */
    List<Pod> podsToEvict(String node);

    /** Returns the names of the node's volume attachments. */
    List<String> attachments(String node);

    /** Deletes this pod without waiting for its kubelet. A later pod of the same name is not affected. */
    void forceDelete(Pod pod);

    /** Creates the event for a fence, unless it exists. */
    void report(Node node, Fate fenced);
}
