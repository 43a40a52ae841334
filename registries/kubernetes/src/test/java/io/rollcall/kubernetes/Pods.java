package io.rollcall.kubernetes;

import io.rollcall.testing.process.RealCluster;

/** Creates pods and their Services in a {@link RealCluster}. This class is thread-safe. */
final class Pods {
    private Pods() {}

    /**
     * Starts pods that run {@link PodProcess}, spread evenly over both nodes, and waits until they are ready.
     *
     * @param labels the pod labels
     * @param container additional container fields, in YAML
     */
    static void deploy(String name, int replicas, String labels, String container) {
        RealCluster.apply("""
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
                        RealCluster.FOLDER));
        RealCluster.run("kubectl rollout status --timeout=5m deployment/" + name);
    }

    /** Adds a Service for the pods of a Deployment, waits until the Service responds, and returns its address. */
    static String expose(String deployment, String... options) {
        RealCluster.run("kubectl expose deployment " + deployment + " --port=80 --target-port=8080 "
                + String.join(" ", options));
        String address = RealCluster.run("kubectl get service " + deployment + " -o jsonpath={.spec.clusterIP}");
        RealCluster.run("until (exec 3<>/dev/tcp/" + address + "/80) 2>/dev/null; do sleep 0.1; done");
        return address;
    }
}
