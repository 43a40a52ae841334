package io.rollcall.production;

import static io.rollcall.production.Waits.waitFor;

import io.rollcall.testing.process.RealCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import okhttp3.Request;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A manifest of examples/kubernetes in the real cluster. Its file, its Deployment and its Service have the same name.
 * One thread may deploy while other threads send requests.
 */
final class Deployment extends Workload {
    /** Has a subfolder for each Deployment, with its configurations and the logs of its current and former pods. */
    static final Path FOLDER = RealCluster.FOLDER.resolve("applications");

    private static final JsonMapper JSON = new JsonMapper();

    private final String name;
    private final Path manifest;
    private final Path folder;
    private volatile String serviceAddress = "";
    private int revision;

    Deployment(String name) {
        this.name = name;
        this.manifest = ProductionPage.MANIFESTS.resolve(name + ".yaml").toAbsolutePath();
        this.folder = FOLDER.resolve(name);
    }

    /** Applies the manifest without waiting. Each call starts a rollout, as a new image with this YAML would. */
    void apply(String applicationYaml) {
        apply(applicationYaml, spec -> {});
    }

    /** Applies the manifest, after {@code specChange} has modified the {@code spec} of its Deployment. */
    void apply(String applicationYaml, Consumer<ObjectNode> specChange) {
        String configuration = "application-" + ++revision + ".yaml";
        TextFiles.write(folder.resolve(configuration), applicationYaml);
        RealCluster.run("chmod -R a+rwX " + folder);
        JsonNode objects = JSON.readTree(RealCluster.run("kubectl apply --dry-run=client -o json -f " + manifest));
        for (JsonNode object : objects.path("items")) {
            if (object.path("kind").asString().equals("Deployment")) {
                replaceImage(object.withObject("/spec/template/spec"), configuration);
                specChange.accept(object.withObject("/spec"));
            }
        }
        RealCluster.apply(objects.toString());
        serviceAddress = RealCluster.run("kubectl get service " + name + " -o jsonpath={.spec.clusterIP}");
    }

    /** The cluster's only image has links to the host's files, so the JDK and the application come from volumes. */
    private void replaceImage(ObjectNode pod, String configuration) {
        ObjectNode container = pod.withObject("/containers/0");
        String command = "exec %s/bin/java -Xmx256m -XX:TieredStopAtLevel=1 %s -jar /app/app.jar --server.port=8080"
                        .formatted(System.getProperty("java.home"), String.join(" ", Application.JVM_OPTIONS))
                + " --spring.config.location=/test/" + configuration + " >>/test/$HOSTNAME.log 2>&1";
        container.put("image", "rollcall.local/host:1");
        container.putArray("command").add("/busybox").add("sh").add("-c").add(command);

        // The image's /tmp is a link to /host/tmp. With that path, the volume is always mounted after /host.
        for (JsonNode mount : container.path("volumeMounts")) {
            if (mount.path("mountPath").asString().equals("/tmp")) {
                mount.asObject().put("mountPath", "/host/tmp");
            }
        }
        addVolume(pod, "host", RealCluster.FOLDER.resolve("host")).put("readOnly", true);
        addVolume(pod, "app", Application.MODULE.resolve("target")).put("readOnly", true);
        addVolume(pod, "test", folder);
    }

    /** Mounts a folder of the host at {@code /volumeName}, and returns the mount. */
    private static ObjectNode addVolume(ObjectNode pod, String volumeName, Path hostFolder) {
        ObjectNode volume = pod.withArray("/volumes").addObject().put("name", volumeName);
        volume.putObject("hostPath")
                .put("path", hostFolder.toAbsolutePath().normalize().toString());
        ArrayNode mounts = pod.withArray("/containers/0/volumeMounts");
        return mounts.addObject().put("name", volumeName).put("mountPath", "/" + volumeName);
    }

    /** Waits until all new pods are ready, and all stopping pods of the namespace have exited. */
    void awaitRollout() {
        RealCluster.run("kubectl rollout status --timeout=5m deployment/" + name);
        waitFor("the exit of the old pods")
                .until(() -> RealCluster.run("kubectl get pods -o jsonpath={..deletionTimestamp}"), String::isEmpty);
    }

    /** Deletes the manifest's objects, and waits until the pods have exited. */
    void delete() {
        RealCluster.run("kubectl delete --cascade=foreground --timeout=5m -f " + manifest);
    }

    /** Sends a GET to each pod of the Service, and returns the bodies. */
    List<String> getFromEachPod(String path) {
        String addresses = RealCluster.run(
                "kubectl get endpointslices -l kubernetes.io/service-name=" + name + " -o jsonpath={..addresses[0]}");
        return Stream.of(addresses.split(" "))
                .map(address -> send(request(address + ":8080", path)).body())
                .toList();
    }

    /** Returns how many calls of {@link Traffic} have reached the pods. */
    long countArrivals() {
        return output().stream()
                .filter(line -> line.startsWith("received ") && !line.contains("warm-up"))
                .count();
    }

    @Override
    Request.Builder request(String path) {
        return request(serviceAddress, path);
    }

    private static Request.Builder request(String address, String path) {
        return new Request.Builder().url("http://" + address + path).header("Connection", "close");
    }

    @Override
    List<String> output() {
        return RealCluster.run("find " + FOLDER + " -path '*/" + name + "/*.log' -exec cat {} +")
                .lines()
                .toList();
    }
}
