package io.rollcall.gossip;

import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.internal.view.ForeignInstance;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Encodes an instance as the tags of a Serf member, such as {@code service=orders port=8080 version=1.4.0}. Unknown
 * tags are instance metadata. If a process has several instances or one large instance, other members
 * {@linkplain DetailsFetcher fetch the instances over TCP}. In that case, the tags contain only the service names and a
 * {@code details} tag with the revision of the instances.
 *
 * <p>Consul reads some tags of every member in its pool, and lets no agent join if it objects to them. An instance with
 * such metadata prefixes these tags with an underscore. It also has a {@code details} tag, so that members that do not
 * know the prefix fetch the instance instead.
 */
final class Tags {
    static final String SERVICE = "service";
    static final String DETAILS = "details";

    private static final String PORT = "port";
    private static final String ID = "id";
    private static final String HOST = "host";
    private static final String SECURE = "secure";
    private static final String STATUS = "status";
    private static final String GENERATION = "generation";
    private static final String REGISTERED = "registered";
    private static final Set<String> FIELDS =
            Set.of(SERVICE, DETAILS, PORT, ID, HOST, SECURE, STATUS, GENERATION, REGISTERED);

    /**
     * The magic byte that precedes tags. If this byte is missing, the metadata is in the format of Serf's first
     * protocol version and contains only a role name.
     */
    private static final int MAGIC_BYTE = 255;
    /** The maximum number of metadata entries in tags. Larger instances are fetched through {@link DetailsFetcher}. */
    private static final int MAX_METADATA = 32;

    private static final String ESCAPE_PREFIX = "_";
    private static final Set<String> CONSUL_TAGS = Set.of(ID, "build", "role", "segment", "ap");
    /**
     * The metadata that Consul objects to. With a version as its build, a member needs a unique id. The other tags put
     * it into the wrong datacenter, network segment or admin partition.
     */
    private static final Pattern CONSUL_METADATA =
            Pattern.compile("(?s)build=.*\\d\\.\\d+\\.\\d.*|role=(node|consul)|(segment|ap)=.+");

    private Tags() {}

    /**
     * Encodes the local instances as member metadata.
     *
     * @throws IllegalArgumentException if the instances exceed the size limit of {@link DetailsFetcher}
     */
    static byte[] write(Collection<ServiceInstance> instances, InetSocketAddress member) {
        if (instances.isEmpty()) {
            return encode(Map.of());
        }
        byte[] inlineTags =
                instances.size() == 1 ? encodeInline(instances.iterator().next(), host(member)) : null;
        if (inlineTags != null && inlineTags.length <= Messages.MAX_META) {
            return inlineTags;
        }
        String revision = DetailsFetcher.revision(instances);
        String services = instances.stream()
                .map(ServiceInstance::service)
                .distinct()
                .sorted()
                .collect(Collectors.joining(","));
        byte[] summaryTags = encode(new TreeMap<>(Map.of(SERVICE, services, DETAILS, revision)));
        return summaryTags.length <= Messages.MAX_META ? summaryTags : encode(Map.of(DETAILS, revision));
    }

    private static byte @Nullable [] encodeInline(ServiceInstance instance, String host) {
        Map<String, String> tags = new TreeMap<>(instance.metadata());
        if (tags.size() > MAX_METADATA || tags.keySet().stream().anyMatch(FIELDS::contains)) {
            return null;
        }
        tags.put(SERVICE, instance.service());
        tags.put(PORT, Integer.toString(instance.port()));
        tags.put(ID, instance.id());
        putUnlessDefault(tags, HOST, instance.host(), host);
        putUnlessDefault(tags, SECURE, instance.secure(), false);
        putUnlessDefault(tags, STATUS, instance.status(), InstanceStatus.UP);
        putUnlessDefault(tags, GENERATION, instance.generation(), 0L);
        putUnlessDefault(tags, REGISTERED, instance.registeredAt(), 0L);
        boolean confusesConsul = tags.entrySet().stream()
                .anyMatch(tag -> CONSUL_METADATA
                        .matcher(tag.getKey() + "=" + tag.getValue())
                        .matches());
        return encode(confusesConsul ? escape(tags, instance) : tags);
    }

    private static Map<String, String> escape(Map<String, String> tags, ServiceInstance instance) {
        Map<String, String> escapedTags = new TreeMap<>(Map.of(DETAILS, DetailsFetcher.revision(List.of(instance))));
        tags.forEach((key, value) -> escapedTags.put(
                CONSUL_TAGS.contains(key) || key.startsWith(ESCAPE_PREFIX) ? ESCAPE_PREFIX + key : key, value));
        return escapedTags;
    }

    private static void putUnlessDefault(Map<String, String> tags, String name, Object value, Object defaultValue) {
        if (!value.equals(defaultValue)) {
            tags.put(name, value.toString());
        }
    }

    private static byte[] encode(Map<String, String> tags) {
        return Values.write(MAGIC_BYTE, tags);
    }

    /** Returns the tags as they were before {@link #escape}, or unchanged if they were not escaped. */
    static Map<String, String> unescape(Map<String, String> tags) {
        if (!tags.containsKey(DETAILS) || !tags.containsKey(ESCAPE_PREFIX + ID)) {
            return tags;
        }
        Map<String, String> plainTags = new TreeMap<>();
        tags.forEach((key, value) ->
                plainTags.put(key.startsWith(ESCAPE_PREFIX) ? key.substring(1).intern() : key, value));
        plainTags.remove(DETAILS);
        return plainTags;
    }

    /** Decodes the tags of a member. Returns an empty map if the metadata does not contain tags. */
    static Map<String, String> read(byte[] meta) {
        Map<String, String> tags = new TreeMap<>();
        if (meta.length > 0 && (meta[0] & 0xff) == MAGIC_BYTE) {
            Struct.read(ByteBuffer.wrap(meta, 1, meta.length - 1)).fields().forEach((key, value) -> {
                if (value.isRawValue()) {
                    // Most tags are identical across the cluster, so interning them saves memory.
                    tags.put(key.intern(), Values.toText(value).intern());
                }
            });
        }
        return tags;
    }

    /**
     * Returns the instance of a member that has a {@code service} tag and no {@code details} tag.
     *
     * @throws IllegalArgumentException if the instance is invalid
     */
    static ServiceInstance toInstance(Map<String, String> tags, Member member) {
        ServiceInstance.Builder builder = ServiceInstance.named(tags.getOrDefault(SERVICE, ""))
                .id(Objects.requireNonNullElseGet(tags.get(ID), () -> ForeignInstance.id(member.name())))
                .host(ForeignInstance.host(tags.getOrDefault(HOST, host(member.address()))))
                .port((int) parseLong(tags, PORT))
                .secure(Boolean.parseBoolean(tags.get(SECURE)))
                .status(status(tags.getOrDefault(STATUS, "UP")))
                .generation(parseLong(tags, GENERATION))
                .registeredAt(parseLong(tags, REGISTERED));
        Map<String, String> metadata = new TreeMap<>(tags);
        metadata.keySet().removeAll(FIELDS);
        ForeignInstance.addMetadata(metadata, builder);
        return builder.build();
    }

    private static String host(InetSocketAddress member) {
        return member.getAddress().getHostAddress().replaceFirst("%.*", "");
    }

    private static InstanceStatus status(String value) {
        try {
            return InstanceStatus.valueOf(value.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("status: unknown (expected: UP, STARTING, DRAINING or DOWN)", e);
        }
    }

    private static long parseLong(Map<String, String> tags, String name) {
        String value = tags.getOrDefault(name, "0");
        if (!value.matches("[0-9]{1,18}")) {
            throw new IllegalArgumentException(name + ": not a number (expected: digits)");
        }
        return Long.parseLong(value);
    }
}
