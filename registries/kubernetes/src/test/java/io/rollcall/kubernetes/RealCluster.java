package io.rollcall.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rollcall.testing.process.Prerequisite;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The cluster that {@code in-cluster.sh} starts for the build. Tests are skipped if there is no cluster. This class is
 * thread-safe.
 */
final class RealCluster implements BeforeAllCallback {
    private static final Path FOLDER = Path.of("/run/rollcall-cluster");

    @Override
    public void beforeAll(ExtensionContext context) {
        Prerequisite.requireFile(
                FOLDER,
                "registries/kubernetes/in-cluster.sh mvn -o -Pslow verify -Dgroups=cluster -pl registries/kubernetes -am");
    }

    /** Runs a script as the cluster administrator in the cluster's directory, and returns its output. */
    static String run(String script) {
        return run(script, "");
    }

    /** Creates the objects of {@code manifest}. */
    static void apply(String manifest) {
        run("kubectl apply -f -", manifest);
    }

    private static String run(String script, String input) {
        try {
            Process process = new ProcessBuilder("bash", "-euc", script)
                    .directory(FOLDER.toFile())
                    .redirectErrorStream(true)
                    .start();
            try (OutputStream in = process.getOutputStream()) {
                in.write(input.getBytes(UTF_8));
            }
            String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
            if (process.waitFor() != 0) {
                throw new IllegalStateException(script + ": " + output);
            }
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Starts pods that run {@link PodProcess}, spread evenly over both nodes, and waits until they are ready.
     *
     * @param labels the pod labels
     * @param container additional container fields, in YAML
     */
    static void deploy(String name, int replicas, String labels, String container) {
        apply("""
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: %1$s}
                spec:
                  replicas: %2$d
                  strategy: {rollingUpdate: {maxUnavailable: 0, maxSurge: 1}}
                  selector: {matchLabels: {%3$s}}
                  template:
                    metadata: {labels: {%3$s}}
                    spec:
                      topologySpreadConstraints:
                      - maxSkew: 1
                        topologyKey: kubernetes.io/hostname
                        whenUnsatisfiable: DoNotSchedule
                        labelSelector: {matchLabels: {%3$s}}
                      containers:
                      - name: main
                        image: rollcall.local/host:1
                        command: ['%4$s/bin/java', -Xmx64m, -XX:+UseSerialGC, -XX:TieredStopAtLevel=1, -XX:-UsePerfData,
                          -cp, '%5$s', %6$s]
                        readinessProbe: {httpGet: {path: /ready, port: 8080}, periodSeconds: 1, timeoutSeconds: 10}
                        volumeMounts: [{name: host, mountPath: /host, readOnly: true}]
                        %7$s
                      volumes: [{name: host, hostPath: {path: %8$s/host}}]
                """.formatted(
                        name,
                        replicas,
                        labels,
                        System.getProperty("java.home"),
                        System.getProperty("java.class.path"),
                        PodProcess.class.getName(),
                        container,
                        FOLDER));
        run("kubectl rollout status --timeout=5m deployment/" + name);
    }

    /** Adds a Service for the pods of a Deployment, waits until the Service responds, and returns its address. */
    static String expose(String deployment, String... options) {
        run("kubectl expose deployment " + deployment + " --port=80 --target-port=8080 " + String.join(" ", options));
        String address = run("kubectl get service " + deployment + " -o jsonpath={.spec.clusterIP}");
        run("until (exec 3<>/dev/tcp/" + address + "/80) 2>/dev/null; do sleep 0.1; done");
        return address;
    }
}
