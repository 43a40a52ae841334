package io.rollcall.mock.internal.http;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredService;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.mock.internal.check.RegistryJson;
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
import java.util.function.Function;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** Writes the JSON bodies of responses and events. Immutable. */
public record JsonWriter(String incarnation) {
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
                changes(changes).accept(bytes);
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
        List<Instance> entries = map(instances, instance -> toJson(instance, snapshot));
        List<Departed> departures = map(
                snapshot.departures(), entry -> new Departed(entry.id(), entry.generation(), nameOf(entry.reason())));
        return writerOf(new Instances(snapshot.serviceName(), snapshot.revision(), incarnation, entries, departures));
    }

    private static Consumer<OutputStream> changes(ServiceChanges state) {
        List<Instance> entries = map(state.instances(), instance -> toJson(instance, state));
        List<Removed> removals = map(state.removed(), entry -> new Removed(entry.id(), nameOf(entry.reason())));
        return writerOf(new Changes(state.serviceName(), state.revision(), state.baseRevision(), entries, removals));
    }

    public Consumer<OutputStream> services(long revision, List<RegisteredService> services) {
        return writerOf(new Services(revision, incarnation, services));
    }

    public Consumer<OutputStream> lease(RegisteredInstance instance, LeaseConfig config) {
        return writerOf(new Lease(
                instance.id(),
                config.ttl().toMillis(),
                config.heartbeat().toMillis(),
                instance.generation(),
                instance.timestamp()));
    }

    /** @param leases the leases, keyed by service name */
    public Consumer<OutputStream> leases(Map<String, List<LeaseInfo>> leases, LeaseConfig config) {
        Function<LeaseInfo, LeaseAge> toAge = info -> new LeaseAge(info.id(), info.silentMillis(), info.leftMillis());
        List<ServiceLeases> services =
                map(leases.entrySet(), entry -> new ServiceLeases(entry.getKey(), map(entry.getValue(), toAge)));
        return writerOf(new Leases(
                incarnation, config.ttl().toMillis(), config.heartbeat().toMillis(), services));
    }

    /** Serializes the instances that a batched heartbeat could not renew. */
    public Consumer<OutputStream> rejectedRenewals(List<HeartbeatGroups.Member> members) {
        return writerOf(Map.of("refused", members));
    }

    Consumer<OutputStream> problem(ProblemDetail problem) {
        ProblemDetail.Kind kind = problem.kind();
        return writerOf(new Problem(
                kind.type(),
                kind.title(),
                kind.status(),
                problem.detail(),
                problem.field(),
                problem.rule(),
                problem.action(),
                problem.holder() == null ? null : toJson(problem.holder())));
    }

    private static Registered toJson(RejectedRequestException.Holder holder) {
        return new Registered(
                holder.generation(), holder.age().toMillis(), holder.remaining().toMillis());
    }

    private static Instance toJson(RegisteredInstance instance, ServiceState state) {
        return new Instance(
                instance.id(),
                instance.serviceName(),
                instance.ip(),
                instance.port(),
                instance.secure(),
                instance.status(),
                state.isSuspect(instance),
                instance.generation(),
                instance.timestamp(),
                new TreeMap<>(instance.metadata()));
    }

    private static @Nullable String nameOf(Departure.@Nullable Reason reason) {
        return reason == null ? null : reason.name().toLowerCase(Locale.ROOT);
    }

    private static <T, R> List<R> map(Collection<T> items, Function<T, R> mapper) {
        return items.stream().map(mapper).toList();
    }

    private static Consumer<OutputStream> writerOf(Object body) {
        return out -> RegistryJson.MAPPER.writeValue(out, body);
    }

    // These records have the shape of the schemas in openapi.yaml.

    private record Instance(
            String instanceId,
            String serviceName,
            String ip,
            int port,
            boolean secure,
            RegisteredStatus status,
            @JsonInclude(NON_DEFAULT) boolean suspect,
            long generation,
            long timestamp,
            Map<String, String> metadata) {}

    private record Instances(
            String serviceName,
            long revision,
            String incarnation,
            List<Instance> instances,
            @JsonInclude(NON_EMPTY) List<Departed> departures) {}

    private record Departed(
            String instanceId, long generation, @Nullable String reason) {}

    private record Changes(
            String serviceName, long revision, long since, List<Instance> changed, List<Removed> removed) {}

    @JsonInclude(NON_NULL)
    private record Removed(String instanceId, @Nullable String reason) {}

    private record Services(long revision, String incarnation, List<RegisteredService> services) {}

    private record Lease(String instanceId, long ttlMillis, long heartbeatMillis, long generation, long timestamp) {}

    private record Leases(String incarnation, long ttlMillis, long heartbeatMillis, List<ServiceLeases> services) {}

    private record ServiceLeases(String serviceName, List<LeaseAge> leases) {}

    private record LeaseAge(String instanceId, long silentMillis, long leftMillis) {}

    @JsonInclude(NON_NULL)
    private record Problem(
            String type,
            String title,
            int status,
            String detail,
            @Nullable String field,
            @Nullable String rule,
            String action,
            @Nullable Registered registered) {}

    private record Registered(long generation, long ageMillis, long leftMillis) {}
}
