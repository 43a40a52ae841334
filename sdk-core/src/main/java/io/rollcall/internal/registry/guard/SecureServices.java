package io.rollcall.internal.registry.guard;

import io.rollcall.registry.ServiceView;
import java.util.Locale;
import java.util.Set;

/**
 * Marks the instances of some services as secure, whatever the registry says. This record is immutable.
 *
 * @param names the service names in lowercase, or {@link #ALL}
 */
public record SecureServices(Set<String> names) {
    /** Stands for every service. */
    public static final String ALL = "*";

    public SecureServices {
        names = Set.copyOf(names);
    }

    /** Returns whether {@code service} is listed, ignoring case. */
    public boolean contains(String service) {
        return names.contains(ALL) || hasName(service);
    }

    public boolean hasName(String service) {
        return names.contains(service.toLowerCase(Locale.ROOT));
    }

    /** Returns {@code view} with all instances marked as secure, or unchanged if its service is not listed. */
    public ServiceView markInstances(ServiceView view) {
        if (!contains(view.service())) {
            return view;
        }
        return view.toBuilder()
                .instances(view.instances().stream()
                        .map(instance -> instance.secure()
                                ? instance
                                : instance.toBuilder().secure(true).build())
                        .toList())
                .build();
    }
}
