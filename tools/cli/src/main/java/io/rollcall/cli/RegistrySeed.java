package io.rollcall.cli;

import io.rollcall.Rollcall;
import io.rollcall.event.InstrumentationListener;
import io.rollcall.event.InvalidEntriesEvent;
import io.rollcall.event.RollcallListener;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.model.InvalidEntry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot;
import io.rollcall.registry.RegistryException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** Reads a registry's initial services from a file. The file has the same format as a {@code file:} registry. */
final class RegistrySeed {
    private RegistrySeed() {}

    /** @throws IllegalArgumentException if the file is unreadable, or contains an invalid service or instance */
    static List<RegistrationRequest> read(Path file) {
        List<InvalidEntriesEvent> invalidEvents = new CopyOnWriteArrayList<>();
        RollcallListener listener = new InstrumentationListener() {
            @Override
            public void onInvalidEntries(InvalidEntriesEvent event) {
                invalidEvents.add(event);
            }
        };
        String url = file.toUri().toString();
        try (Rollcall rollcall =
                Rollcall.builder().registry(url).listener(listener).build()) {
            List<RegistrationRequest> instances = rollcall.services().stream()
                    .flatMap(name -> toRequests(rollcall.service(name).snapshot()))
                    .toList();
            if (!invalidEvents.isEmpty()) {
                throw new IllegalArgumentException(
                        "services: an illegal name (expected: 1 to 128 characters of A-Za-z0-9._:@-)");
            }
            return instances;
        } catch (IllegalArgumentException | RejectedRequestException | RegistryException e) {
            throw new IllegalArgumentException("--config: " + file + ": " + e.getMessage(), e);
        }
    }

    private static Stream<RegistrationRequest> toRequests(ServiceSnapshot service) {
        for (InvalidEntry entry : service.invalidEntries()) {
            throw new IllegalArgumentException(service.service() + ": " + entry.id() + ": " + entry.reason());
        }
        return service.instances().stream().map(RegistrySeed::toRequest);
    }

    private static RegistrationRequest toRequest(ServiceInstance instance) {
        RegistrationRequest.Builder request = RegistrationRequest.of(
                        instance.service(), instance.host(), instance.port())
                .id(instance.id())
                .secure(instance.secure())
                .status(RegisteredStatus.valueOf(instance.status().name()));
        instance.metadata().forEach(request::metadata);
        return request.build();
    }
}
