package org.example.kubernetes;

import dev.liveset.observer.Fate;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.TaintBuilder;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The real cluster. It keeps no cache and no watch, because a stale list could hide a pod or a taint. */
final class ApiServer implements Cluster {
    static final String OUT_OF_SERVICE = "node.kubernetes.io/out-of-service";

    private static final String EFFECT = "NoExecute";
    private static final String OUR_VALUE = "liveset";
    private static final String HOST_LABEL = "liveset/host";
    private static final String INCARNATION = "liveset/incarnation";
    private static final int TIMEOUT_MILLIS = 10_000;

    private final KubernetesClient client;

    ApiServer(KubernetesClient client) {
        this.client = client;
    }

    /** Ignores the environment and any kubeconfig. The token is read for each request, so it can be rotated. */
    static KubernetesClient connect(String url, Path authority, Path token) {
        Config config = new ConfigBuilder(Config.empty())
                .withMasterUrl(url)
                .withCaCertFile(authority.toString())
                .withOauthTokenProvider(() -> read(token))
                .withConnectionTimeout(TIMEOUT_MILLIS)
                .withRequestTimeout(TIMEOUT_MILLIS)
                .withRequestRetryBackoffLimit(1)
                // A shared HTTP/2 connection to a dead server would hold up all later requests.
                .withHttp2Disable(true)
                .build();
        return new KubernetesClientBuilder().withConfig(config).build();
    }

    private static String read(Path token) {
        try {
            return Files.readString(token).strip();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the token in " + token, e);
        }
    }

    @Override
    public Optional<Node> node(String name) {
        return Optional.ofNullable(client.nodes().withName(name).get()).map(ApiServer::summary);
    }

    @Override
    public Optional<Node> nodeOf(UUID host) {
        return client.nodes().withLabel(HOST_LABEL, host.toString()).list().getItems().stream()
                .map(ApiServer::summary)
                .filter(node -> Settings.hostId(node.name()).equals(host)) // A label can be copied to another node.
                .findFirst();
    }

    private static Node summary(io.fabric8.kubernetes.api.model.Node node) {
        ObjectMeta meta = node.getMetadata();
        String recorded = meta.getAnnotations().getOrDefault(INCARNATION, "");
        boolean isRegistered = recorded.matches("\\d{1,18}")
                && Settings.hostId(meta.getName())
                        .toString()
                        .equals(meta.getLabels().get(HOST_LABEL));
        Taint taint = node.getSpec().getTaints().stream()
                .filter(each -> OUT_OF_SERVICE.equals(each.getKey()) && EFFECT.equals(each.getEffect()))
                .map(each -> OUR_VALUE.equals(each.getValue()) ? Taint.OURS : Taint.FOREIGN)
                .findFirst()
                .orElse(Taint.NONE);
        return new Node(meta.getName(), meta.getResourceVersion(), isRegistered ? Long.parseLong(recorded) : 0, taint);
    }

    @Override
    public boolean taint(Node node) {
        return patch(node, Map.of(), Map.of(), true);
    }

    @Override
    public boolean register(Node node, UUID host, long incarnation) {
        return patch(node, Map.of(HOST_LABEL, host.toString()), Map.of(INCARNATION, Long.toString(incarnation)), false);
    }

    private boolean patch(Node node, Map<String, String> labels, Map<String, String> annotations, boolean tainted) {
        return succeeds(() -> {
            var current = client.nodes().withName(node.name()).require();
            var taints = new ArrayList<>(current.getSpec().getTaints());
            taints.removeIf(each -> OUT_OF_SERVICE.equals(each.getKey()) && OUR_VALUE.equals(each.getValue()));
            if (tainted) {
                taints.add(new TaintBuilder()
                        .withKey(OUT_OF_SERVICE)
                        .withValue(OUR_VALUE)
                        .withEffect(EFFECT)
                        .withTimeAdded(now())
                        .build());
            }
            var metadata = Map.of("resourceVersion", node.version(), "labels", labels, "annotations", annotations);
            var patch = Map.of("metadata", metadata, "spec", Map.of("taints", taints));
            client.resource(current)
                    .patch(
                            PatchContext.of(PatchType.JSON_MERGE),
                            client.getKubernetesSerialization().asJson(patch));
        });
    }

    @Override
    public List<Pod> podsToEvict(String node) {
        List<Pod> pods = new ArrayList<>();
        for (var pod : client.pods()
                .inAnyNamespace()
                .withField("spec.nodeName", node)
                .list()
                .getItems()) {
            ObjectMeta meta = pod.getMetadata();
            Long grace = meta.getDeletionGracePeriodSeconds(); // 0 once only a finalizer holds the pod
            if (grace != null || !staysForGood(pod.getSpec().getTolerations())) {
                pods.add(new Pod(meta.getNamespace(), meta.getName(), meta.getUid(), grace != null && grace > 0));
            }
        }
        return pods;
    }

    /** Kubernetes goes by the first toleration that matches. */
    static boolean staysForGood(List<Toleration> tolerations) {
        return tolerations.stream()
                .filter(each -> matches(each.getKey(), OUT_OF_SERVICE) && matches(each.getEffect(), EFFECT))
                .filter(each -> "Exists".equals(each.getOperator()) || OUR_VALUE.equals(each.getValue()))
                .limit(1)
                .anyMatch(each -> each.getTolerationSeconds() == null);
    }

    private static boolean matches(@Nullable String tolerated, String actual) {
        return tolerated == null || tolerated.isEmpty() || tolerated.equals(actual);
    }

    @Override
    public List<String> attachments(String node) {
        return client.storage().v1().volumeAttachments().list().getItems().stream()
                .filter(attachment -> node.equals(attachment.getSpec().getNodeName()))
                .map(attachment -> attachment.getMetadata().getName())
                .toList();
    }

    @Override
    public void forceDelete(Pod pod) {
        // The client's delete() cannot send a UID as its precondition.
        var options = new DeleteOptionsBuilder()
                .withGracePeriodSeconds(0L)
                .withNewPreconditions(null, pod.uid())
                .build();
        succeeds(() -> client.raw("/api/v1/namespaces/" + pod.namespace() + "/pods/" + pod.name(), "DELETE", options));
    }

    @Override
    public void report(Node node, Fate fenced) {
        Event event = new EventBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName("liveset." + fenced.host() + "." + fenced.incarnation())
                .endMetadata()
                .withNewInvolvedObject()
                .withKind("Node")
                .withName(node.name())
                .withUid(node.name()) // As in the kubelet's events, for "kubectl describe node".
                .endInvolvedObject()
                .withNewSource("liveset", null)
                .withType("Warning")
                .withReason("Fenced")
                .withMessage(fenced.evidence())
                .withFirstTimestamp(now())
                .withLastTimestamp(now())
                .build();
        succeeds(() -> client.resource(event).create());
    }

    private static String now() {
        return Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** Returns false if another writer came first. */
    private static boolean succeeds(Runnable write) {
        try {
            write.run();
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() == HttpURLConnection.HTTP_CONFLICT || e.getCode() == HttpURLConnection.HTTP_NOT_FOUND) {
                return false;
            }
            throw e;
        }
    }
}
