package io.rollcall.internal.registry.list;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.internal.json.InstanceJson;
import io.rollcall.registry.internal.json.Json;
import io.rollcall.registry.test.RegistryBackendContract;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Runs the backend contract against the file backend. */
class FileContractTest extends RegistryBackendContract {
    @TempDir
    Path folder;

    @Override
    protected RegistryBackend connect(BackendContext context) {
        write(List.of());
        return new ListRegistryProvider().create(file().toUri(), context);
    }

    private Path file() {
        return folder.resolve("services.json");
    }

    @Override
    protected void add(ServiceInstance instance) {
        write(List.of(instance));
    }

    @Override
    protected void remove(ServiceInstance instance) {
        write(List.of());
    }

    /** A hand-written file does not record when a process started. */
    @Override
    protected ServiceInstance retainStoredFields(ServiceInstance instance) {
        return instance.toBuilder().generation(0).registeredAt(0).build();
    }

    private void write(List<ServiceInstance> instances) {
        ObjectNode document = Json.newObject();
        ArrayNode orders = document.putObject("services").putArray("orders");
        instances.forEach(instance ->
                orders.add(InstanceJson.write(instance).remove(List.of("serviceName", "generation", "timestamp"))));
        try {
            Files.write(file(), Json.write(document));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
