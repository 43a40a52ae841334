package io.rollcall.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.kubernetes.ConstantCaller.Tally;
import io.rollcall.testing.process.RealCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import okhttp3.Call;
import okhttp3.OkHttpClient;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Compares the failed calls through Rollcall and through a Kubernetes Service while pods are disrupted. Writes the
 * table for docs/project/performance.md to {@code target/cluster.md}.
 */
@Tag("slow")
@Tag("cluster")
@Isolated("takes away the API server, and a node")
@ExtendWith(RealCluster.class)
class ClusterCallsTest {
    private static final Duration AWAIT_TIMEOUT = Duration.ofMinutes(5);
    private static final Path TABLE = Path.of("target/cluster.md");
    private static final String PRE_STOP = "lifecycle: {preStop: {sleep: {seconds: 5}}}";
    private static final String REPLACE = """
            before=$(kubectl get pods -l app=$app -o name)
            kubectl rollout restart deployment/$app
            kubectl rollout status --timeout=5m deployment/$app
            kubectl wait --for=delete --timeout=5m $before
            """;

    private final Tally rollcallTally = new Tally();
    private final Tally serviceTally = new Tally();

    @BeforeAll
    static void beginTable() throws IOException {
        Files.writeString(TABLE, "| failed calls | Rollcall | a Service |\n|---|---|---|\n");
    }

    /** Counts the failures while {@code script} runs, and writes them as the table row {@code label}. */
    private void countFailures(String label, String app, String container, String script) throws IOException {
        String address = start(app, container);
        callWhile(script, app, address);
        finishScenario(label, app);
    }

    private static String start(String app, String container) {
        Pods.deploy(app, 3, "app: " + app, container);
        return Pods.expose(app);
    }

    /** Calls the pods with both clients before and while {@code script} runs, and 600 times afterwards. */
    private void callWhile(String script, String app, String address) throws IOException {
        try (Rollcall rollcall = Rollcall.connect("kubernetes:")) {
            rollcall.service(app).awaitInstances(3, AWAIT_TIMEOUT);
            try (ConstantCaller first =
                            new ConstantCaller(rollcall.httpClient(), "http://" + app + "/", rollcallTally);
                    ConstantCaller second =
                            new ConstantCaller(createPlainClient(), "http://" + address + "/", serviceTally)) {
                awaitCalls(100);
                RealCluster.run("app=" + app + "\n" + script);
                awaitCalls(600);
            }
        }
    }

    /** Like Rollcall, this client retries a GET after a lost connection, but no POST that a pod may have processed. */
    private static Call.Factory createPlainClient() {
        OkHttpClient retrying = new OkHttpClient();
        OkHttpClient notRetrying =
                retrying.newBuilder().retryOnConnectionFailure(false).build();
        return request -> (request.method().equals("GET") ? retrying : notRetrying).newCall(request);
    }

    private void finishScenario(String label, String app) throws IOException {
        RealCluster.run("kubectl delete --wait=false deployment,service " + app);
        Files.writeString(
                TABLE, "| " + label + " | " + rollcallTally + " | " + serviceTally + " |\n", StandardOpenOption.APPEND);
    }

    private void awaitCalls(int count) {
        int goal = Math.max(rollcallTally.calls(), serviceTally.calls()) + count;
        await().atMost(AWAIT_TIMEOUT).until(() -> Math.min(rollcallTally.calls(), serviceTally.calls()) >= goal);
    }

    @Test
    void noneFailsWhilePodsAreReplaced() throws IOException {
        countFailures("3 pods are replaced, `preStop` 5 s", "replaced", PRE_STOP, REPLACE);

        assertThat(rollcallTally.failures()).isZero();
    }

    @Test
    void fewCallsFailIfReplacedPodsStopImmediately() throws IOException {
        countFailures("the same without `preStop`", "abrupt", "", REPLACE);

        assertThat(rollcallTally.failures()).isLessThan(10);
    }

    @Test
    void noneFailsWithoutTheApiServerOrWhenTheNumberOfPodsChanges() throws IOException {
        countFailures("no API server for 20 s, then 3 → 5 → 3 pods", "scaled", PRE_STOP, """
                kill -KILL $(cat api.pid)
                until kubectl get --raw=/readyz; do sleep 1; done
                kubectl scale --replicas=5 deployment/$app
                kubectl rollout status --timeout=5m deployment/$app
                kubectl scale --replicas=3 deployment/$app
                until [ $(kubectl get pods -l app=$app -o name | wc -l) = 3 ]; do sleep 1; done
                """);

        assertThat(rollcallTally.failures()).isZero();
    }

    /** Breaks each pod in turn, because a client of the Service stays connected to a single pod. */
    @Test
    void fewFailWhenAPodRespondsWithErrorsOnly() throws IOException {
        String address = start("broken", PRE_STOP);
        String pods = RealCluster.run("kubectl get pods -l app=broken -o jsonpath={.items[*].metadata.name}");
        for (String pod : pods.split(" ")) {
            String setStatusCommand = "kubectl get --raw /api/v1/namespaces/shop/pods/" + pod + ":8080/proxy/answer/";
            callWhile(setStatusCommand + "500", "broken", address);
            RealCluster.run(setStatusCommand + "200");
        }
        finishScenario("one of 3 pods answers 500, its probe 200", "broken");

        assertThat(rollcallTally.failures()).isLessThan(100);
    }

    @Test
    void fewFailWhenANodeIsLost() throws IOException {
        try {
            countFailures("one of 2 nodes is lost", "lost", PRE_STOP, """
                    kill -STOP $(cat kubelet2.pid)
                    for link in $(ip route | sed -n 's/^10\\.88\\.2\\..* dev \\(veth[^ ]*\\).*/\\1/p'); do
                      ip link set $link down
                    done
                    kubectl wait --for=condition=Ready=Unknown --timeout=5m node/n2
                    """);
        } finally {
            RealCluster.run("""
                    kill -CONT $(cat kubelet2.pid)
                    kubectl wait --for=condition=Ready --timeout=5m node/n2
                    """);
        }

        assertThat(rollcallTally.failures()).isLessThan(100);
    }
}
