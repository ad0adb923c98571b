package org.example.kubernetes;

/** The kubelet of this machine. */
interface Kubelet {
    /** Sets whether the kubelet may start. It may not after a boot, and one that is running stays so. */
    void allow(boolean mayStart);

    /** Returns whether the kubelet may start or is running, or a container has outlived it. */
    boolean mayRunPods();
}
