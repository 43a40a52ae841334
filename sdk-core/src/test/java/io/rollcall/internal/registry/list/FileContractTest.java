package io.rollcall.internal.registry.list;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.internal.json.InstanceJson;
import io.rollcall.registry.internal.json.Json;
import io.rollcall.registry.test.RegistryBackendContract;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Runs the backend contract against the file backend. */
@Execution(ExecutionMode.CONCURRENT) // Each test has its own file, and mostly waits for it to be read.
class FileContractTest extends RegistryBackendContract {
    /** Shortens the 500 ms for which each change of the file must be stable. */
    private static final TimeSource FAST_CLOCK = new TimeSource() {
        @Override
        public long nanoTime() {
            return System.nanoTime() * 100;
        }

        @Override
        public long currentTimeMillis() {
            return System.currentTimeMillis();
        }
    };

    @TempDir
    Path folder;

    @Override
    protected RegistryBackend connect(BackendContext context) {
        write("orders");
        return new ListRegistryProvider()
                .create(file().toUri(), BackendContext.of(FAST_CLOCK, context.requestTimeout()));
    }

    private Path file() {
        return folder.resolve("services.json");
    }

    @Override
    protected void add(ServiceInstance instance) {
        write(instance.service(), instance);
    }

    @Override
    protected void remove(ServiceInstance instance) {
        write(instance.service());
    }

    /** A hand-written file does not record when a process started. */
    @Override
    protected ServiceInstance retainStoredFields(ServiceInstance instance) {
        return instance.toBuilder().generation(0).registeredAt(0).build();
    }

    private void write(String service, ServiceInstance... instances) {
        ObjectNode document = Json.newObject();
        ArrayNode entries = document.putObject("services").putArray(service);
        for (ServiceInstance instance : instances) {
            entries.add(InstanceJson.write(instance).remove(List.of("serviceName", "generation", "timestamp")));
        }
        try {
            Files.write(file(), Json.write(document));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
