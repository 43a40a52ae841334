package io.rollcall.mock.internal.http;

import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredService;
import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.mock.internal.store.Departure;
import io.rollcall.mock.internal.store.LeaseConfig;
import io.rollcall.mock.internal.store.LeaseInfo;
import io.rollcall.mock.internal.store.ServiceChanges;
import io.rollcall.mock.internal.store.ServiceState;
import io.rollcall.mock.internal.store.Snapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Writes the JSON bodies of responses and events, without the mapper of {@code RegistryJson}. Immutable. */
public record JsonWriter(String incarnation) {
    private static final JsonFactory FACTORY = new JsonFactory();
    /** The blank line that terminates a server-sent event. */
    private static final byte[] EVENT_TERMINATOR = {'\n', '\n'};

    /** Serializes a service's state as a server-sent event. All subscribers share the result. */
    public byte[] event(ServiceState state) {
        return state.rendered().event().get(() -> {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            bytes.writeBytes(eventPrefix(state));
            if (state instanceof Snapshot snapshot) {
                instances(snapshot, snapshot.instances()).accept(bytes);
            } else if (state instanceof ServiceChanges changes) {
                objectWriter(json -> writeChanges(json, changes)).accept(bytes);
            }
            bytes.writeBytes(EVENT_TERMINATOR);
            return bytes.toByteArray();
        });
    }

    /**
     * Returns the {@code id} and {@code event} lines of a server-sent event, and the prefix of its {@code data} line.
     */
    private static byte[] eventPrefix(ServiceState state) {
        String type = state instanceof Snapshot ? "snapshot" : "changes";
        return ("id: " + state.revision() + "\nevent: " + type + "\ndata: ").getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns the snapshot as JSON, reusing the bytes of the serialized event. */
    public ByteBuffer snapshot(Snapshot snapshot) {
        byte[] event = event(snapshot);
        int start = eventPrefix(snapshot).length;
        return ByteBuffer.wrap(event, start, event.length - EVENT_TERMINATOR.length - start);
    }

    /** Returns the snapshot as gzip-compressed JSON. All clients share the result. */
    public ByteBuffer gzip(Snapshot snapshot) {
        return ByteBuffer.wrap(snapshot.rendered().gzipList().get(() -> {
            ByteBuffer json = snapshot(snapshot);
            ByteArrayOutputStream gzipBytes = new ByteArrayOutputStream();
            try (OutputStream gzip = new FastGzip(gzipBytes)) {
                gzip.write(json.array(), json.position(), json.remaining());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return gzipBytes.toByteArray();
        }));
    }

    private static final class FastGzip extends GZIPOutputStream {
        private FastGzip(OutputStream out) throws IOException {
            super(out);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }

    /** @param instances the instances of the snapshot that match the client's filter */
    public Consumer<OutputStream> instances(Snapshot snapshot, List<RegisteredInstance> instances) {
        return objectWriter(json -> {
            json.writeStringProperty("serviceName", snapshot.serviceName());
            json.writeNumberProperty("revision", snapshot.revision());
            json.writeStringProperty("incarnation", incarnation);
            writeObjects(json, "instances", instances, instance -> writeInstance(json, instance, snapshot));
            if (!snapshot.departures().isEmpty()) {
                writeObjects(json, "departures", snapshot.departures(), departure -> {
                    json.writeStringProperty("instanceId", departure.id());
                    json.writeNumberProperty("generation", departure.generation());
                    writeUnlessNull(json, "reason", nameOf(departure.reason()));
                });
            }
        });
    }

    private static void writeChanges(JsonGenerator json, ServiceChanges changes) {
        json.writeStringProperty("serviceName", changes.serviceName());
        json.writeNumberProperty("revision", changes.revision());
        json.writeNumberProperty("since", changes.baseRevision());
        writeObjects(json, "changed", changes.instances(), instance -> writeInstance(json, instance, changes));
        writeObjects(json, "removed", changes.removed(), removal -> {
            json.writeStringProperty("instanceId", removal.id());
            writeUnlessNull(json, "reason", nameOf(removal.reason()));
        });
    }

    private static @Nullable String nameOf(Departure.@Nullable Reason reason) {
        return reason == null ? null : reason.name().toLowerCase(Locale.ROOT);
    }

    public Consumer<OutputStream> services(long revision, List<RegisteredService> services) {
        return objectWriter(json -> {
            json.writeNumberProperty("revision", revision);
            json.writeStringProperty("incarnation", incarnation);
            writeObjects(json, "services", services, service -> {
                json.writeStringProperty("name", service.name());
                json.writeNumberProperty("instances", service.instances());
                json.writeNumberProperty("revision", service.revision());
            });
        });
    }

    public Consumer<OutputStream> lease(RegisteredInstance instance, LeaseConfig config) {
        return objectWriter(json -> json.writeStringProperty("instanceId", instance.id())
                .writeNumberProperty("ttlMillis", config.ttl().toMillis())
                .writeNumberProperty("heartbeatMillis", config.heartbeat().toMillis())
                .writeNumberProperty("generation", instance.generation())
                .writeNumberProperty("timestamp", instance.timestamp()));
    }

    /** @param leases the leases, keyed by service name */
    public Consumer<OutputStream> leases(Map<String, List<LeaseInfo>> leases, LeaseConfig config) {
        return objectWriter(json -> {
            json.writeStringProperty("incarnation", incarnation);
            json.writeNumberProperty("ttlMillis", config.ttl().toMillis());
            json.writeNumberProperty("heartbeatMillis", config.heartbeat().toMillis());
            writeObjects(json, "services", leases.entrySet(), service -> {
                json.writeStringProperty("serviceName", service.getKey());
                writeObjects(json, "leases", service.getValue(), lease -> {
                    json.writeStringProperty("instanceId", lease.id());
                    json.writeNumberProperty("silentMillis", lease.silentMillis());
                    json.writeNumberProperty("leftMillis", lease.leftMillis());
                });
            });
        });
    }

    /** Serializes the instances that a batched heartbeat could not renew. */
    public Consumer<OutputStream> rejectedRenewals(List<HeartbeatGroups.Member> members) {
        return objectWriter(json -> writeObjects(json, "refused", members, member -> {
            json.writeStringProperty("serviceName", member.serviceName());
            json.writeStringProperty("instanceId", member.id());
            json.writeNumberProperty("generation", member.generation());
        }));
    }

    Consumer<OutputStream> problem(ProblemDetail problem) {
        return objectWriter(json -> {
            json.writeStringProperty("type", problem.kind().type());
            json.writeStringProperty("title", problem.kind().title());
            json.writeNumberProperty("status", problem.kind().status());
            json.writeStringProperty("detail", problem.detail());
            writeUnlessNull(json, "field", problem.field());
            writeUnlessNull(json, "rule", problem.rule());
            json.writeStringProperty("action", problem.action());
            RejectedRequestException.Holder holder = problem.holder();
            if (holder != null) {
                json.writeObjectPropertyStart("registered");
                json.writeNumberProperty("generation", holder.generation());
                json.writeNumberProperty("ageMillis", holder.age().toMillis());
                json.writeNumberProperty("leftMillis", holder.remaining().toMillis());
                json.writeEndObject();
            }
        });
    }

    private static void writeInstance(JsonGenerator json, RegisteredInstance instance, ServiceState state) {
        json.writeStringProperty("instanceId", instance.id());
        json.writeStringProperty("serviceName", instance.serviceName());
        json.writeStringProperty("ip", instance.ip());
        json.writeNumberProperty("port", instance.port());
        json.writeBooleanProperty("secure", instance.secure());
        json.writeStringProperty("status", instance.status().name());
        if (state.isSuspect(instance)) {
            json.writeBooleanProperty("suspect", true);
        }
        json.writeNumberProperty("generation", instance.generation());
        json.writeNumberProperty("timestamp", instance.timestamp());
        json.writeObjectPropertyStart("metadata");
        new TreeMap<>(instance.metadata()).forEach(json::writeStringProperty);
        json.writeEndObject();
    }

    private static <T> void writeObjects(
            JsonGenerator json, String name, Collection<T> items, Consumer<T> fieldWriter) {
        json.writeArrayPropertyStart(name);
        for (T item : items) {
            json.writeStartObject();
            fieldWriter.accept(item);
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void writeUnlessNull(JsonGenerator json, String name, @Nullable String value) {
        if (value != null) {
            json.writeStringProperty(name, value);
        }
    }

    private static Consumer<OutputStream> objectWriter(Consumer<JsonGenerator> content) {
        return out -> {
            try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
                json.writeStartObject();
                content.accept(json);
                json.writeEndObject();
            }
        };
    }
}
