package org.example.kubernetes;

import static org.example.kubernetes.ControlPlane.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.observer.Fate;
import dev.liveset.observer.PoolObserver;
import dev.liveset.observer.udp.UdpPoolObserver;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.example.kubernetes.Cluster.Node;
import org.example.kubernetes.Cluster.Pod;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Three real agents and the real control plane. The kubelets are stand-ins that only report their nodes as ready. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ControlPlaneTest {
    private static final PatchContext MERGE = PatchContext.of(PatchType.JSON_MERGE);

    private final List<StandInNode> nodes = new ArrayList<>();
    private final ScheduledExecutorService kubelets = Executors.newSingleThreadScheduledExecutor();
    private ControlPlane plane;
    private KubernetesClient admin;
    private Cluster cluster;
    private PoolObserver observer;

    /** A stateful pod, with its node as it was before the fault. */
    private record Victim(StandInNode host, Node node, String pod, String uid) {}

    @BeforeAll
    void start() throws Exception {
        Path programs = Path.of(System.getProperty("kubernetes.bin", ""));
        boolean canRun = !programs.toString().isEmpty()
                && Stream.of("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler")
                        .allMatch(name -> ControlPlane.find(programs, name).isPresent());
        String skipped =
                "SKIPPED: this test needs etcd and the Kubernetes control plane; see examples/kubernetes/README.md.";
        if (!canRun) {
            System.out.println(skipped);
        }
        assumeTrue(canRun, skipped);

        Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "cluster");
        plane = new ControlPlane(programs, directory);
        plane.start();
        admin = plane.admin();
        cluster = new ApiServer(admin);
        admin.resourceList(Files.readString(Path.of("deploy/rbac.yaml"))).create();
        install(directory);
        issueToken();
        var unused = kubelets.scheduleWithFixedDelay(() -> nodes.forEach(this::reportReady), 0, 3, TimeUnit.SECONDS);
    }

    private void install(Path directory) throws IOException {
        String shared = """
                host.alpha = 127.0.0.1:%1$d
                host.beta = 127.0.0.2:%1$d
                host.gamma = 127.0.0.3:%1$d
                statefile = %2$s/statefile
                api-server = %3$s
                founder = alpha
                timings = balanced
                """.formatted(ControlPlane.freePort(), directory, plane.url());
        String key = UUID.randomUUID().toString().replace("-", "");
        for (String name : List.of("alpha", "beta", "gamma")) {
            Path own = Files.createDirectory(directory.resolve(name));
            Files.writeString(own.resolve("agent.properties"), shared + "node = " + name);
            Files.setPosixFilePermissions(
                    Files.writeString(own.resolve("key"), key), Set.of(PosixFilePermission.OWNER_READ));
            Files.copy(plane.authority(), own.resolve("ca.crt"));
            nodes.add(new StandInNode(name, own));
        }
        Settings settings = Settings.read(directory.resolve("alpha/agent.properties"));
        observer = UdpPoolObserver.open(
                "kubernetes",
                List.copyOf(settings.hosts().values()),
                List.of(HexFormat.of().parseHex(key)));
    }

    /** A new service account of the same name revokes all earlier tokens. */
    private void issueToken() throws IOException {
        var account = admin.serviceAccounts().inNamespace("kube-system").withName("liveset");
        account.delete();
        create("{apiVersion: v1, kind: ServiceAccount, metadata: {name: liveset, namespace: kube-system}}");
        String token = account.tokenRequest().getStatus().getToken();
        for (StandInNode node : nodes) {
            Files.writeString(node.directory.resolve("token"), token);
        }
    }

    private HasMetadata create(String yaml) {
        return admin.resource("---\n" + yaml).create();
    }

    private void reportReady(StandInNode node) {
        if (!node.runsKubelet()) {
            return;
        }
        try {
            if (cluster.node(node.name).isEmpty()) {
                create("""
                        {apiVersion: v1, kind: Node, metadata: {name: %1$s, labels: {name: %1$s}},
                         spec: {taints: [{key: other, effect: PreferNoSchedule}]}}""".formatted(node.name));
            }
            admin.nodes().withName(node.name).subresource("status").patch(MERGE, """
                    {"status": {"capacity": {"cpu": "4", "memory": "8Gi", "pods": "20"},
                     "conditions": [{"type": "Ready", "status": "True", "lastHeartbeatTime": "%s"}]}}
                    """.formatted(Instant.now()));
        } catch (KubernetesClientException e) {
            // A kubelet keeps trying while the API server is down.
        }
    }

    @BeforeEach
    void bringAllNodesIntoService() throws IOException {
        for (StandInNode node : nodes) {
            if (!node.isOn()) {
                node.boot();
            }
        }
        nodes.forEach(this::awaitInService);
    }

    private void awaitInService(StandInNode node) {
        await(node.name + " is in service; see " + node.directory, () -> {
            assertTrue(node.isOn(), node::log);
            return node.runsKubelet()
                    && cluster.node(node.name)
                            .filter(now -> now.incarnation() > 0 && fate(now).kind() == Fate.Kind.ALIVE)
                            .isPresent()
                    && taints(node).equals(List.of("other"));
        });
    }

    @AfterAll
    void stop() {
        kubelets.shutdownNow();
        nodes.forEach(StandInNode::powerOff);
        if (observer != null) {
            observer.close();
        }
        if (plane != null) {
            plane.close();
        }
    }

    @Test
    void shouldReplaceThePodOfADeadNodeAndHoldItsKubeletUntilTheVolumeIsDetached() throws IOException {
        Victim victim = startPod("dead-node", host(false));
        StandInNode host = victim.host();
        HasMetadata attachment = create("""
                {apiVersion: storage.k8s.io/v1, kind: VolumeAttachment, metadata: {name: disk},
                 spec: {attacher: test, nodeName: %s, source: {persistentVolumeName: disk}}}""".formatted(host.name));
        HasMetadata tolerant = create("""
                {apiVersion: v1, kind: Pod, metadata: {name: tolerant, namespace: default},
                 spec: {nodeName: %s, tolerations: [{operator: Exists}], containers: [{name: c, image: none}]}}""".formatted(host.name));
        host.powerOff();
        expectFailover(victim);

        cluster.forceDelete(new Pod("default", victim.pod(), victim.uid(), true));
        assertTrue(hasMoved(victim), "a late deletion has hit the replacement");
        host.boot();
        await("the agent waits for the volume", () -> host.log().contains("still has volume attachment disk"));
        assertFalse(host.runsKubelet());
        assertTrue(taints(host).contains(ApiServer.OUT_OF_SERVICE));

        admin.resource(attachment).delete();
        awaitInService(host);
        assertNotNull(admin.resource(tolerant).get());
    }

    @Test
    void shouldWaitUntilAPartitionedNodeHasFencedItself() throws IOException {
        Victim victim = startPod("partition", host(false));
        victim.host().cutHeartbeats();
        expectFailover(victim);
    }

    @Test
    void shouldReplaceThePodOfTheMaster() {
        Victim victim = startPod("lost-master", host(true));
        victim.host().powerOff();
        expectFailover(victim);
    }

    @Test
    void shouldKeepAFenceThroughAStoppedApiServerAndANewToken() throws IOException {
        StandInNode master = host(true);
        Victim victim = startPod("stopped-api-server", host(false));
        issueToken();
        plane.stopApiServer();
        int logged = master.log().length();
        try {
            victim.host().powerOff();
            await("the master has tried", () -> master.log().indexOf("will call it again", logged) >= 0);
        } finally {
            plane.startApiServer();
        }
        await("the pod has moved", () -> hasMoved(victim));
        expectOnlyFenceOf(victim);
    }

    @Test
    void shouldNotTaintTheNextIncarnationAfterAQuickReboot() throws IOException {
        Victim victim = startPod("quick-reboot", host(false));
        victim.host().powerOff();
        victim.host().boot();
        awaitInService(victim.host());
        expectOnlyFenceOf(victim);

        assertFalse(cluster.taint(victim.node()), "a late taint was accepted");
        assertEquals(List.of("other"), taints(victim.host()));
        await("the pod has a node", () -> nodeOf(victim.pod()).isPresent());
    }

    @Test
    void shouldNotTaintANodeWhoseAgentHasLeft() {
        StandInNode host = host(false);
        Node node = cluster.node(host.name).orElseThrow();
        host.stopAgent();
        await("the host has left", () -> fate(node).kind() == Fate.Kind.LEFT);

        assertFalse(Files.exists(host.directory.resolve("permit")));
        assertEquals(List.of("other"), taints(host));
    }

    private StandInNode host(boolean isMaster) {
        await(
                "there is one master",
                () -> nodes.stream().filter(StandInNode::isMaster).count() == 1);
        return nodes.stream()
                .filter(node -> node.isMaster() == isMaster)
                .findFirst()
                .orElseThrow();
    }

    private Victim startPod(String name, StandInNode host) {
        create("""
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: %1$s, namespace: default}
                spec:
                  selector: {matchLabels: {app: %1$s}}
                  template:
                    metadata: {labels: {app: %1$s}}
                    spec:
                      containers: [{name: c, image: none}]
                      affinity:
                        nodeAffinity:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            - {weight: 100, preference: {matchExpressions: [{key: name, operator: In, values: [%2$s]}]}}
                """.formatted(name, host.name));
        String pod = name + "-0";
        await(pod + " is scheduled", () -> nodeOf(pod).isPresent());
        assertEquals(Optional.of(host.name), nodeOf(pod));
        String uid = admin.pods()
                .inNamespace("default")
                .withName(pod)
                .get()
                .getMetadata()
                .getUid();
        return new Victim(host, cluster.node(host.name).orElseThrow(), pod, uid);
    }

    private void expectFailover(Victim victim) {
        long fault = System.nanoTime();
        await("the host is fenced", () -> {
            assertFalse(taints(victim.host()).contains(ApiServer.OUT_OF_SERVICE)
                    && victim.host().isOn());
            return fate(victim.node()).isFenced();
        });
        long fenced = System.nanoTime();
        assertFalse(victim.host().isOn());
        await("the pod has moved", () -> hasMoved(victim));
        double seconds = (System.nanoTime() - fenced) / 1e9;
        System.out.printf(
                "%s: fenced after %.1f s, and scheduled again %.1f s later%n",
                victim.pod(), (fenced - fault) / 1e9, seconds);
        assertTrue(seconds < 25, "the pod has waited for Kubernetes to notice the silence");
        expectOnlyFenceOf(victim);
    }

    private void expectOnlyFenceOf(Victim victim) {
        String name = "liveset." + Settings.hostId(victim.host().name) + "."
                + victim.node().incarnation();
        var event = admin.v1().events().inNamespace("default").withName(name);
        await("the fence has an event", () -> event.get() != null);
        String logged =
                "Node " + victim.host().name + " was fenced: " + event.get().getMessage();
        await(
                "the master has logged the same reason",
                () -> nodes.stream().anyMatch(node -> node.log().contains(logged)));
        nodes.stream().filter(node -> node != victim.host()).forEach(node -> {
            assertTrue(node.isOn(), node::log);
            assertFalse(taints(node).contains(ApiServer.OUT_OF_SERVICE));
        });
    }

    private Fate fate(Node node) {
        return observer.fate(Settings.hostId(node.name()), node.incarnation());
    }

    private List<String> taints(StandInNode node) {
        return admin.nodes().withName(node.name).get().getSpec().getTaints().stream()
                .map(taint -> taint.getKey())
                .toList();
    }

    private Optional<String> nodeOf(String pod) {
        return Optional.ofNullable(
                        admin.pods().inNamespace("default").withName(pod).get())
                .map(found -> found.getSpec().getNodeName());
    }

    private boolean hasMoved(Victim victim) {
        return nodeOf(victim.pod())
                .filter(node -> !node.equals(victim.host().name))
                .isPresent();
    }
}
