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

/** Writes the JSON bodies of responses and events. Immutable. */
public record JsonWriter(String incarnation) {
    private static final JsonFactory FACTORY = new JsonFactory();
    /** The blank line that terminates a server-sent event. */
    private static final byte[] END = {'\n', '\n'};

    /** Serializes a service's state as a server-sent event. All subscribers share the result. */
    public byte[] event(ServiceState state) {
        return state.rendered().event().get(() -> {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            bytes.writeBytes(head(state));
            object(json -> {
                        if (state instanceof Snapshot snapshot) {
                            instances(json, snapshot, snapshot.instances());
                        } else if (state instanceof ServiceChanges changes) {
                            changes(json, changes);
                        }
                    })
                    .accept(bytes);
            bytes.writeBytes(END);
            return bytes.toByteArray();
        });
    }

    /**
     * Returns the {@code id} and {@code event} lines of a server-sent event, and the prefix of its {@code data} line.
     */
    private static byte[] head(ServiceState state) {
        String type = state instanceof Snapshot ? "snapshot" : "changes";
        return ("id: " + state.revision() + "\nevent: " + type + "\ndata: ").getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns the snapshot as JSON, reusing the bytes of the serialized event. */
    public ByteBuffer snapshot(Snapshot snapshot) {
        byte[] event = event(snapshot);
        int start = head(snapshot).length;
        return ByteBuffer.wrap(event, start, event.length - END.length - start);
    }

    /** Returns the snapshot as gzip-compressed JSON. All clients share the result. */
    public ByteBuffer gzip(Snapshot snapshot) {
        return ByteBuffer.wrap(snapshot.rendered().gzipList().get(() -> {
            ByteBuffer json = snapshot(snapshot);
            ByteArrayOutputStream packed = new ByteArrayOutputStream();
            try (OutputStream gzip = new FastGzip(packed)) {
                gzip.write(json.array(), json.position(), json.remaining());
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
            return packed.toByteArray();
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
        return object(json -> instances(json, snapshot, instances));
    }

    private void instances(JsonGenerator json, Snapshot snapshot, List<RegisteredInstance> instances) {
        json.writeStringProperty("serviceName", snapshot.serviceName());
        json.writeNumberProperty("revision", snapshot.revision());
        json.writeStringProperty("incarnation", incarnation);
        objects(json, "instances", instances, instance -> instance(json, instance, snapshot.isSuspect(instance)));
        if (!snapshot.departures().isEmpty()) {
            objects(json, "departures", snapshot.departures(), departure -> {
                json.writeStringProperty("instanceId", departure.id());
                json.writeNumberProperty("generation", departure.generation());
                reason(json, departure.reason());
            });
        }
    }

    private static void changes(JsonGenerator json, ServiceChanges changes) {
        json.writeStringProperty("serviceName", changes.serviceName());
        json.writeNumberProperty("revision", changes.revision());
        json.writeNumberProperty("since", changes.since());
        objects(
                json,
                "changed",
                changes.instances(),
                instance -> instance(json, instance, changes.isSuspect(instance)));
        objects(json, "removed", changes.removed(), removed -> {
            json.writeStringProperty("instanceId", removed.id());
            reason(json, removed.reason());
        });
    }

    private static void reason(JsonGenerator json, Departure.@Nullable Reason reason) {
        if (reason != null) {
            json.writeStringProperty("reason", reason.name().toLowerCase(Locale.ROOT));
        }
    }

    public Consumer<OutputStream> services(long revision, List<RegisteredService> services) {
        return object(json -> {
            json.writeNumberProperty("revision", revision);
            json.writeStringProperty("incarnation", incarnation);
            objects(json, "services", services, service -> {
                json.writeStringProperty("name", service.name());
                json.writeNumberProperty("instances", service.instances());
                json.writeNumberProperty("revision", service.revision());
            });
        });
    }

    public Consumer<OutputStream> lease(RegisteredInstance instance, LeaseConfig config) {
        return object(json -> {
            json.writeStringProperty("instanceId", instance.id());
            json.writeNumberProperty("ttlMillis", config.ttl().toMillis());
            json.writeNumberProperty("heartbeatMillis", config.heartbeat().toMillis());
            json.writeNumberProperty("generation", instance.generation());
            json.writeNumberProperty("timestamp", instance.timestamp());
        });
    }

    /** @param leases the leases, keyed by service name */
    public Consumer<OutputStream> leases(Map<String, List<LeaseInfo>> leases, LeaseConfig config) {
        return object(json -> {
            json.writeStringProperty("incarnation", incarnation);
            json.writeNumberProperty("ttlMillis", config.ttl().toMillis());
            json.writeNumberProperty("heartbeatMillis", config.heartbeat().toMillis());
            objects(json, "services", leases.entrySet(), service -> {
                json.writeStringProperty("serviceName", service.getKey());
                objects(json, "leases", service.getValue(), lease -> {
                    json.writeStringProperty("instanceId", lease.id());
                    json.writeNumberProperty("silentMillis", lease.silentMillis());
                    json.writeNumberProperty("leftMillis", lease.leftMillis());
                });
            });
        });
    }

    /** Serializes the instances that a batched heartbeat could not renew. */
    public Consumer<OutputStream> rejectedRenewals(List<HeartbeatGroups.Member> members) {
        return object(json -> objects(json, "refused", members, member -> {
            json.writeStringProperty("serviceName", member.serviceName());
            json.writeStringProperty("instanceId", member.id());
            json.writeNumberProperty("generation", member.generation());
        }));
    }

    Consumer<OutputStream> problem(ProblemDetail problem) {
        return object(json -> {
            json.writeStringProperty("type", problem.kind().type());
            json.writeStringProperty("title", problem.kind().title());
            json.writeNumberProperty("status", problem.kind().status());
            json.writeStringProperty("detail", problem.detail());
            writeUnlessNull(json, "field", problem.field());
            writeUnlessNull(json, "rule", problem.rule());
            json.writeStringProperty("action", problem.action());
            holder(json, problem.holder());
        });
    }

    private static void holder(JsonGenerator json, RejectedRequestException.@Nullable Holder holder) {
        if (holder != null) {
            json.writeObjectPropertyStart("registered");
            json.writeNumberProperty("generation", holder.generation());
            json.writeNumberProperty("ageMillis", holder.age().toMillis());
            json.writeNumberProperty("leftMillis", holder.remaining().toMillis());
            json.writeEndObject();
        }
    }

    private static void instance(JsonGenerator json, RegisteredInstance instance, boolean suspect) {
        json.writeStringProperty("instanceId", instance.id());
        json.writeStringProperty("serviceName", instance.serviceName());
        json.writeStringProperty("ip", instance.ip());
        json.writeNumberProperty("port", instance.port());
        json.writeBooleanProperty("secure", instance.secure());
        json.writeStringProperty("status", instance.status().name());
        if (suspect) {
            json.writeBooleanProperty("suspect", true);
        }
        json.writeNumberProperty("generation", instance.generation());
        json.writeNumberProperty("timestamp", instance.timestamp());
        json.writeObjectPropertyStart("metadata");
        for (Map.Entry<String, String> entry : new TreeMap<>(instance.metadata()).entrySet()) {
            json.writeStringProperty(entry.getKey(), entry.getValue());
        }
        json.writeEndObject();
    }

    private static <T> void objects(JsonGenerator json, String name, Collection<T> all, Consumer<T> fields) {
        json.writeArrayPropertyStart(name);
        for (T one : all) {
            json.writeStartObject();
            fields.accept(one);
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void writeUnlessNull(JsonGenerator json, String name, @Nullable String value) {
        if (value != null) {
            json.writeStringProperty(name, value);
        }
    }

    private static Consumer<OutputStream> object(Consumer<JsonGenerator> content) {
        return to -> {
            try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), to)) {
                json.writeStartObject();
                content.accept(json);
                json.writeEndObject();
            }
        };
    }
}
