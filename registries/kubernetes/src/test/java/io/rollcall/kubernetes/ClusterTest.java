package io.rollcall.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.loadbalancer.policy.Locality;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.process.RealCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import okhttp3.Headers;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Verifies the statements in docs/registries/kubernetes.md in a real cluster. */
@Tag("slow")
@Tag("cluster")
@ExtendWith(RealCluster.class)
class ClusterTest {
    private static final Duration AWAIT_TIMEOUT = Duration.ofMinutes(2);
    private static final Pattern YAML = Pattern.compile("```yaml\n(.*?)```", Pattern.DOTALL);

    private static RollcallBuilder connect() {
        return Rollcall.builder().registry("kubernetes:");
    }

    /** Returns the first manifest in docs/registries/kubernetes.md that contains {@code text}. */
    private static String documentedManifest(String text) throws IOException {
        return YAML.matcher(Files.readString(Path.of("../../docs/registries/kubernetes.md")))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow();
    }

    /** Calls {@code service} 50 times and returns the pods that responded. */
    private static Set<String> respondingPods(Rollcall caller, String service, String... headers) throws IOException {
        Request request = new Request.Builder()
                .url("http://" + service + "/")
                .headers(Headers.of(headers))
                .build();
        Set<String> pods = new HashSet<>();
        for (int call = 0; call < 50; call++) {
            try (Response response = caller.httpClient().newCall(request).execute()) {
                pods.add(response.body().string());
            }
        }
        return pods;
    }

    @Test
    void documentedRoleAllowsThrottledPodToCall() throws IOException {
        RealCluster.apply(documentedManifest("kind: Role"));
        Pods.deploy("orders", 1, "app: orders", "");
        Pods.expose("orders");
        Pods.deploy("caller", 1, "app: caller", "resources: {limits: {cpu: 150m}}");
        String caller = RealCluster.run("kubectl get pods -l app=caller -o jsonpath={.items[0].status.podIP}");

        OkHttpClient client =
                new OkHttpClient.Builder().readTimeout(AWAIT_TIMEOUT).build();
        Request request = new Request.Builder()
                .url("http://" + caller + ":8080/first-call")
                .build();
        try (Response response = client.newCall(request).execute()) {
            assertThat(response.body().string()).startsWith("orders-");
        }
    }

    @Test
    void podsAreInTheZonesOfTheirNodesAndCallsStayThere() throws IOException {
        Pods.deploy("catalog", 2, "app: catalog", "");
        Pods.expose("catalog");
        try (Rollcall caller = connect()
                .defaultPolicy(policy -> policy.locality(Locality.auto("eu-1b")))
                .build()) {
            Map<String, String> podByZone =
                    caller.service("catalog").awaitInstances(2, AWAIT_TIMEOUT).instances().stream()
                            .collect(Collectors.toMap(i -> String.valueOf(i.zone()), ServiceInstance::id));

            assertThat(podByZone).containsOnlyKeys("eu-1a", "eu-1b");
            assertThat(respondingPods(caller, "catalog")).containsExactly(podByZone.get("eu-1b"));
        }
    }

    @Test
    void listsDualStackPodOnce() throws IOException {
        Pods.deploy("both", 1, "app: both", "");
        Pods.expose("both", "--overrides='{\"spec\": {\"ipFamilyPolicy\": \"RequireDualStack\"}}'");
        Pods.expose("both", "--name=six", "--overrides='{\"spec\": {\"ipFamilies\": [\"IPv6\"]}}'");
        try (Rollcall caller = connect().build()) {
            assertThat(caller.service("both").awaitInstances(1, AWAIT_TIMEOUT).instances())
                    .singleElement()
                    .extracting(ServiceInstance::host, STRING)
                    .startsWith("10.88.");
            assertThat(caller.service("six").awaitInstances(1, AWAIT_TIMEOUT).instances())
                    .singleElement()
                    .extracting(ServiceInstance::host, STRING)
                    .startsWith("fd00:88:");
            assertThat(respondingPods(caller, "six")).isEqualTo(respondingPods(caller, "both"));
        }
    }

    @Test
    void routesLaneToLabeledService() throws IOException {
        Pods.deploy("user-service", 2, "app: user-service", "");
        Pods.expose("user-service");
        Pods.deploy("user-service-pr-417", 1, "app: user-service, lane: pr-417", "");
        RealCluster.apply(documentedManifest("rollcall.io/lane"));
        try (Rollcall caller =
                connect().defaultPolicy(policy -> policy.laneHeader("x-lane")).build()) {
            await().atMost(AWAIT_TIMEOUT)
                    .until(() -> caller.service("user-service").instances().stream()
                            .map(instance -> String.valueOf(instance.metadata("lane")))
                            .sorted()
                            .toList()
                            .equals(List.of("null", "null", "pr-417")));

            assertThat(respondingPods(caller, "user-service", "x-lane", "pr-417"))
                    .singleElement(STRING)
                    .startsWith("user-service-pr-417-");
            assertThat(respondingPods(caller, "user-service")).noneMatch(pod -> pod.startsWith("user-service-pr-417-"));
        }
    }
}
