package io.kadmos.suite.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import tools.jackson.databind.JsonNode;

import io.kadmos.testing.ManualStep;
import io.kadmos.testing.Tool;

/**
 * The release "kadmos" in a namespace of its own, which enforces the restricted Pod Security Standard.
 *
 * @param program helm3 or helm4
 */
record HelmRelease(ControlPlane plane, KubeletDouble kubelet, String program, String namespace) {

    private static final AtomicInteger NAMESPACES = new AtomicInteger();

    static HelmRelease create(ControlPlane plane, KubeletDouble kubelet, String program) throws Exception {
        HelmRelease release = new HelmRelease(plane, kubelet, program, "test-" + NAMESPACES.incrementAndGet());
        plane.require("POST", "/api/v1/namespaces", Map.of("metadata", Map.of("name", release.namespace, "labels",
                Map.of("pod-security.kubernetes.io/enforce", "restricted"))));
        release.until("the default service account",
                () -> plane.send("GET", release.path("serviceaccounts/default"), null).statusCode() == 200);
        return release;
    }

    /** Runs a command that must succeed, and waits for its rollout. Spaces separate the arguments. */
    void helm(String command, String arguments) throws Exception {
        tryHelm(command, arguments).succeeded();
        if (!command.equals("uninstall")) {
            awaitRollout();
        }
    }

    /** Runs a command that must fail, and returns its output. */
    String helmFails(String command, String arguments) throws Exception {
        Tool.Result result = tryHelm(command, arguments);
        assertThat(result.status()).as(result.output()).isNotZero();
        return result.output();
    }

    Tool.Result tryHelm(String command, String arguments) throws Exception {
        List<String> all = new ArrayList<>(List.of(command, "kadmos", "--timeout=" + ControlPlane.TIMEOUT.toSeconds()
                + "s"));
        if (command.equals("install") || command.equals("upgrade")) {
            all.add("--set=minReadySeconds=0");
        }
        if (!arguments.isEmpty()) {
            all.addAll(List.of(arguments.split(" ")));
        }
        Tool.Result result = plane.run(program, namespace, all);
        kubelet.requireRunning();
        return new Tool.Result(result.status(), result.output() + kubelet.log(namespace, "kadmos-init-hook"));
    }

    String kubectl(String... arguments) throws IOException, InterruptedException {
        return plane.run("kubectl", namespace, List.of(arguments)).succeeded();
    }

    void awaitRollout() {
        until("the rollout", () -> {
            JsonNode set = statefulSet();
            int replicas = set.at("/spec/replicas").asInt();
            return set.at("/status/observedGeneration").equals(set.at("/metadata/generation"))
                    && List.of("replicas", "readyReplicas", "updatedReplicas").stream()
                            .allMatch(count -> set.path("status").path(count).asInt(0) == replicas);
        });
    }

    void until(String what, Callable<Boolean> condition) {
        await(what).atMost(ControlPlane.TIMEOUT).failFast(kubelet::requireRunning).until(condition);
    }

    JsonNode statefulSet() throws IOException, InterruptedException {
        return plane.get("/apis/apps/v1/namespaces/" + namespace + "/statefulsets/kadmos");
    }

    Map<String, String> secret(String name) throws IOException, InterruptedException {
        return kubelet.secret(namespace, name);
    }

    /** The UIDs of all objects of a resource, such as pods. */
    List<String> uids(String resource) throws IOException, InterruptedException {
        return plane.get(path(resource)).path("items").valueStream().map(each -> each.at("/metadata/uid").asString())
                .toList();
    }

    String path(String resource) {
        return "/api/v1/namespaces/" + namespace + "/" + resource;
    }

    /** The commands in a section of the chart's README. */
    static List<String> stepsOf(String heading) throws IOException {
        String page = Files.readString(Path.of("charts/kadmos/README.md"));
        return ManualStep.in(page.split("# " + heading + "\n", 2)[1].split("\n##", 2)[0]).stream()
                .map(ManualStep::commands).toList();
    }
}
