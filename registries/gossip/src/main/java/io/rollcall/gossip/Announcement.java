package io.rollcall.gossip;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.text.InstanceText;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An instance that a member has announced, or the reason why the announcement is invalid.
 *
 * @param service the announced service name
 * @param member the name of the announcing member
 */
record Announcement(String service, String member, @Nullable ServiceInstance instance, String problem) {

    private static Announcement of(String service, Member member, Supplier<ServiceInstance> parser) {
        try {
            return new Announcement(service, member.name(), parser.get(), "");
        } catch (IllegalArgumentException e) {
            return new Announcement(service, member.name(), null, String.valueOf(e.getMessage()));
        }
    }

    /** Returns the instance that a member's tags announce, or an empty list. */
    static List<Announcement> of(Map<String, String> tags, Member member) {
        String service = tags.get(Tags.SERVICE);
        return service == null ? List.of() : List.of(of(service, member, () -> Tags.toInstance(tags, member)));
    }

    /** Parses an announcement from the JSON form of an instance. */
    static Announcement of(String service, String text, Member member) {
        return of(service, member, () -> InstanceText.read(service, text));
    }

    /** Returns the instance id, or the member name if the announcement is invalid. */
    String id() {
        return instance == null ? member : instance.id();
    }

    long generation() {
        return instance == null ? -1 : instance.generation();
    }

    /**
     * Returns the announced instance.
     *
     * @throws IllegalArgumentException if the announcement is invalid
     */
    ServiceInstance requireInstance() {
        if (!problem.isEmpty()) {
            throw new IllegalArgumentException(problem);
        }
        return Objects.requireNonNull(instance);
    }
}
