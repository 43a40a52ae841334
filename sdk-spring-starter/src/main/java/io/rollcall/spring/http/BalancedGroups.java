package io.rollcall.spring.http;

import java.util.Optional;
import java.util.function.Supplier;
import okhttp3.OkHttpClient;
import org.springframework.web.service.registry.HttpServiceGroup;

/**
 * Finds the HTTP service groups that Rollcall balances. This interface is not nested in its configuration class. Spring
 * reads every type that is nested in a configuration class, which would slow down startup.
 */
interface BalancedGroups {
    /** Returns the group, or an empty optional if the group's base URL does not refer to a service. */
    Optional<Group> find(String group);

    default Optional<Group> of(HttpServiceGroup group) {
        return group.name().equals(HttpServiceGroup.DEFAULT_GROUP_NAME) ? Optional.empty() : find(group.name());
    }

    /**
     * A load-balanced HTTP service group.
     *
     * @param url the base URL, whose host is the service name
     */
    record Group(String url, Supplier<OkHttpClient> client) {}
}
